import type { Key } from "@flotilla/recording";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { podState } from "../state/fleet.ts";
import { getDisplayName, podStatus, splitKey } from "../text/names.ts";
import {
  type App,
  type AppPod,
  type AppService,
  countEndpoints,
  getAppName,
  type PodGroup,
} from "./apps.ts";

const MAX_PODS = 12;

type Health = "ready" | "waiting" | "broken" | "idle";

function assessWorkloadHealth(
  { desired, ready }: { desired: number; ready: number },
  pods: readonly AppPod[],
): Health {
  if (pods.some((pod) => podState(pod) === "broken")) return "broken";
  if (desired === 0) return "idle";
  return ready >= desired ? "ready" : "waiting";
}

function assessServiceHealth(service: AppService): Health {
  if (countEndpoints(service) > 0) return "ready";
  return service.entry.hasSelector ? "broken" : "idle";
}

interface AppProps {
  app: App;
  /** Shows the path of the last write to the app's workload, if one was recorded. */
  follow: (() => void) | undefined;
}

/** Renders one line about an app, which expands to its objects. */
export function AppRow({ app, follow, startsOpen }: AppProps & { startsOpen: boolean }) {
  // A row must not close while it is being read, just because another app has appeared.
  const [isOpen] = useState(startsOpen);
  const texts = useTexts();
  const { workloads: strings } = texts;
  const { workload, namespace, groups, services, calls } = app;
  const pods = groups.flatMap((group) => group.pods);
  const kind = workload && splitKey(workload.key)[1];
  const counts = workload?.entry ?? {
    desired: pods.length,
    ready: pods.filter(({ entry }) => entry.ready).length,
  };

  return (
    <li>
      <details open={isOpen}>
        <summary data-health={assessWorkloadHealth(counts, pods)}>
          <span>
            <strong>{getAppName(app)}</strong> <small>{namespace}</small>
          </span>
          <span class="state">
            {(workload || pods.length > 0) &&
              (kind === "Job" ? strings.completed : strings.ready)(counts.ready, counts.desired)}
          </span>
          <span class="marks">
            {pods.slice(0, MAX_PODS).map((pod) => (
              <i key={pod.key} data-state={podState(pod)} title={podStatus(pod.entry, texts)} />
            ))}
          </span>
          <span>
            {services.map((service) => (
              <span key={service.key} data-failing={assessServiceHealth(service) === "broken"}>
                {splitKey(service.key)[1]}: {strings.endpoints(countEndpoints(service))}{" "}
              </span>
            ))}
          </span>
          <span class="calls">
            {calls.map(({ name, isFailing }) => (
              <span key={name} data-failing={isFailing}>
                → {name} {isFailing && strings.failing}{" "}
              </span>
            ))}
          </span>
        </summary>
        <AppTree app={app} follow={follow} />
      </details>
    </li>
  );
}

/**
 * Renders an app's objects, from left to right: the workload, its ReplicaSets, their pods, and the
 * Services.
 */
function AppTree({ app, follow }: AppProps) {
  const { workloads: strings } = useTexts();
  const { workload, namespace, groups, services } = app;
  const kind = workload && splitKey(workload.key)[1];
  const pods = groups.flatMap((group) => group.pods);

  return (
    <div class="app">
      {workload && (
        <div class="owner">
          <ObjectBox
            of={workload.key}
            kind={`${kind} · ${namespace}`}
            health={assessWorkloadHealth(workload.entry, pods)}
          >
            {(kind === "Job" ? strings.completed : strings.ready)(
              workload.entry.ready,
              workload.entry.desired,
            )}
          </ObjectBox>
          {follow && (
            <button
              type="button"
              class="follow"
              aria-label={`${strings.follow}: ${splitKey(workload.key)[2]}`}
              title={strings.followHint}
              onClick={follow}
            >
              {strings.follow}
            </button>
          )}
        </div>
      )}
      {!workload && groups.length > 0 && (
        <small class="owner">{strings.noWorkload(namespace)}</small>
      )}
      <div class="groups">
        {!workload && groups.length === 0 && <p class="note">{strings.noPods(namespace)}</p>}
        {groups.map((group) => (
          <Group key={group.replicaSet?.key} group={group} isOwned={workload !== undefined} />
        ))}
      </div>
      <div class="services">
        {services.map((service) => (
          <Service key={service.key} service={service} />
        ))}
      </div>
    </div>
  );
}

function Group({ group: { replicaSet, pods }, isOwned }: { group: PodGroup; isOwned: boolean }) {
  const { workloads: strings } = useTexts();
  // If there are too many pods, those that need attention are shown.
  const shown =
    pods.length > MAX_PODS
      ? [...pods].sort((a, b) => Number(a.entry.ready) - Number(b.entry.ready)).slice(0, MAX_PODS)
      : pods;
  // In a large cluster, most of a ReplicaSet's pods are unlisted.
  const more = Math.max(pods.length, replicaSet?.entry.ready ?? 0) - shown.length;

  return (
    <div class="group" data-owned={isOwned}>
      {replicaSet && (
        <ObjectBox
          of={replicaSet.key}
          kind="ReplicaSet"
          health={assessWorkloadHealth(replicaSet.entry, pods)}
        >
          {strings.ready(replicaSet.entry.ready, replicaSet.entry.desired)}
          {replicaSet.entry.revision > 0 && ` · ${strings.revision(replicaSet.entry.revision)}`}
        </ObjectBox>
      )}
      <ul data-owned={isOwned || replicaSet !== undefined}>
        {shown.map((pod) => (
          <PodRow key={pod.key} pod={pod} />
        ))}
        {more > 0 && <li class="note">{strings.morePods(more)}</li>}
      </ul>
    </div>
  );
}

function PodRow({ pod }: { pod: AppPod }) {
  const { selected } = useDashboard();
  const texts = useTexts();
  const { workloads: strings } = texts;

  const { key, entry, endpoint, rate } = pod;
  const name = splitKey(key)[1] ?? "";
  const state = podState(pod);
  const status = [
    podStatus(entry, texts),
    entry.node,
    entry.restarts > 0 && strings.restarts(entry.restarts),
  ]
    .filter(Boolean)
    .join(" · ");

  return (
    <li>
      <button
        type="button"
        class="pod"
        title={`${name}: ${status}`}
        data-state={state}
        data-selected={selected.value === key}
        onClick={() => (selected.value = key)}
      >
        <b>{entry.replicaSet ? `…-${name.slice(name.lastIndexOf("-") + 1)}` : name}</b>{" "}
        <span class="status">{status}</span>
      </button>
      <span class="endpoint" data-endpoint={endpoint} data-traffic={rate > 0}>
        {endpoint &&
          (rate > 0
            ? strings.rate(rate)
            : endpoint === "ready"
              ? strings.endpoint
              : strings.notReady)}
      </span>
    </li>
  );
}

function Service({ service }: { service: AppService }) {
  const { workloads: strings } = useTexts();
  const { key, entry, rate } = service;
  const { type, address, hasSelector } = entry;
  const endpoints = countEndpoints(service);
  return (
    <ObjectBox of={key} kind={`Service · ${type}`} health={assessServiceHealth(service)}>
      <span>{address === "None" ? strings.headless : address}</span>{" "}
      {(hasSelector || endpoints > 0) && <span>{strings.endpoints(endpoints)}</span>}{" "}
      {rate > 0 && <em>{strings.rate(rate)}</em>}
    </ObjectBox>
  );
}

function ObjectBox({
  of,
  kind,
  health,
  children,
}: {
  of: Key;
  kind: string;
  health: Health;
  children: ComponentChildren;
}) {
  const { selected } = useDashboard();
  const name = getDisplayName(of, useTexts());
  return (
    <button
      type="button"
      class="object"
      title={name}
      data-health={health}
      data-selected={selected.value === of}
      onClick={() => (selected.value = of)}
    >
      <small>{kind}</small> <strong>{name}</strong> <span class="state">{children}</span>
    </button>
  );
}
