import { type Key, listEntries } from "@flotilla/recording";
import { useEffect, useState } from "preact/hooks";
import { findObjectRef } from "../details/object-ref.ts";
import { useDashboard, useTexts } from "../state/context.ts";
import { type Pod, podState } from "../state/fleet.ts";
import { podStatus, splitKey } from "../text/names.ts";
import { Why } from "../why/why.tsx";
import { isShown, NamespaceFilter } from "../workloads/namespace-filter.tsx";
import {
  type Container,
  listContainers,
  listVolumes,
  type PodObject,
  splitSchedulerMessage,
} from "./parts.ts";

/** Each diagram needs a request for its pod's object. */
const MAX_PODS = 12;

const getNamespace = (key: Key<"pod">): string => splitKey(key)[0] ?? "";

/** Renders the inside of each pod: its containers, and the address and volumes that they share. */
export function PodDiagrams() {
  const dashboard = useDashboard();
  const { pods: strings, workloads } = useTexts();
  const all = [...listEntries(dashboard.table.value, "pod")].map(([key, entry]) => ({
    key,
    entry,
  }));
  const pods = all
    .filter(({ key }) => isShown(getNamespace(key), dashboard.namespace.value))
    .sort((a, b) => (a.key < b.key ? -1 : 1));

  return (
    <section class="workloads pod-diagrams" aria-label={strings.title}>
      <NamespaceFilter
        namespaces={all.map(({ key }) => getNamespace(key))}
        about={pods.length > 0 && strings.about}
      />
      {pods.length === 0 && <p class="empty">{strings.none}</p>}
      <ul>
        {pods.slice(0, MAX_PODS).map((pod) => (
          <PodDiagram key={pod.key} pod={pod} />
        ))}
      </ul>
      {pods.length > MAX_PODS && <p class="note">{workloads.morePods(pods.length - MAX_PODS)}</p>}
    </section>
  );
}

/** Loads a pod's object at the displayed time, and again whenever its entry changes. */
function usePodObject({ key, entry }: Pod): PodObject | "loading" | "unknown" {
  const { requests, selectedTime } = useDashboard();
  const [object, setObject] = useState<PodObject | "loading" | "unknown">("loading");
  useEffect(() => {
    let isCurrent = true;
    requests
      .object(key, selectedTime.value)
      .catch(() => undefined)
      .then((found) => isCurrent && setObject((found as PodObject | undefined) ?? "unknown"));
    return () => {
      isCurrent = false;
    };
  }, [key, entry, selectedTime.value]);
  return object;
}

function PodDiagram({ pod }: { pod: Pod }) {
  const { selected } = useDashboard();
  const texts = useTexts();
  const { pods: strings, workloads, details } = texts;
  const object = usePodObject(pod);
  const { key, entry } = pod;
  const facts = [
    podStatus(entry, texts),
    entry.node && strings.onNode(entry.node),
    entry.restarts > 0 && workloads.restarts(entry.restarts),
  ];

  return (
    <li class="pod-diagram" data-state={podState(pod)}>
      <button type="button" class="name" onClick={() => (selected.value = key)}>
        <strong>{splitKey(key)[1]}</strong> <span>{facts.filter(Boolean).join(" · ")}</span>
      </button>
      {entry.unschedulable && <SchedulerReasons message={entry.unschedulable} />}
      {entry.unschedulable && <Why of={findObjectRef(key)} />}
      {entry.addresses && (
        <p class="shared address">
          {strings.address} <b>{entry.addresses.join(", ")}</b>
        </p>
      )}
      {object === "loading" && <p class="note">{details.loading}</p>}
      {object === "unknown" && <p class="note">{strings.unknown}</p>}
      {typeof object === "object" && <Parts pod={object} hasAddress={Boolean(entry.addresses)} />}
    </li>
  );
}

/** Renders a column for each container, and below them a row for each volume. */
function Parts({ pod, hasAddress }: { pod: PodObject; hasAddress: boolean }) {
  const { pods: strings } = useTexts();
  const containers = listContainers(pod);
  return (
    <div class="parts" style={{ "--containers": containers.length }}>
      {containers.map((container) => (
        <ContainerBox key={container.name} container={container} hasAddress={hasAddress} />
      ))}
      {listVolumes(pod).map(({ name, type, source }) => (
        <div key={name} class="volume">
          {containers.map((container) => {
            const paths = container.mounts.filter(({ volume }) => volume === name);
            return (
              <code key={container.name} data-mounted={paths.length > 0}>
                {paths.length > 0 && <span class="sr-only">{container.name}: </span>}
                {paths.map(({ path }) => path).join(", ")}
              </code>
            );
          })}
          <p class="shared">
            {strings.volume} <b>{name}</b> <small>{[type, source].join(" ")}</small>
          </p>
        </div>
      ))}
    </div>
  );
}

function ContainerBox({ container, hasAddress }: { container: Container; hasAddress: boolean }) {
  const { pods: strings } = useTexts();
  const { name, role, image, state, ports } = container;
  return (
    <div class="container" data-running={state === "Running"} data-connected={hasAddress}>
      <small>{strings.roles[role]}</small> <strong>{name}</strong>{" "}
      <small title={image}>{image}</small>{" "}
      <span class="state">
        {[state, ports.length > 0 && strings.ports(ports)].filter(Boolean).join(" · ")}
      </span>
    </div>
  );
}

function SchedulerReasons({ message }: { message: string }) {
  const { pods: strings } = useTexts();
  const { summary, reasons } = splitSchedulerMessage(message);
  return (
    <div class="reasons">
      {strings.scheduler} {summary}
      {reasons.length > 0 && (
        <ul>
          {reasons.map((reason) => (
            <li key={reason}>{reason}</li>
          ))}
        </ul>
      )}
    </div>
  );
}
