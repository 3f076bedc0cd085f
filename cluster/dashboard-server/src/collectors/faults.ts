import type { FaultLeases } from "@flotilla/control";
import { type Component, resolveTarget } from "@flotilla/control";
import { type FaultEntry, type Key, type LiveTable, listEntries } from "@flotilla/recording";
import {
  type ActiveFault,
  CloudFault_Kind,
  type Fault,
  type NetworkFault,
  type PodRef,
  ProcessFault_State,
} from "@flotilla/rpc/control";
import type { FaultSet } from "@flotilla/rpc/control/faults";
import type { AnyCluster, Collector, Sources } from "../collector.ts";

export type FaultLister = Pick<FaultLeases, "list">;

/** Collects all active faults, whoever injected them. */
export function faultList({
  clock,
  live,
  faults,
}: Sources & { faults: { leases: FaultLister } }): Collector<AnyCluster> {
  return {
    name: "faults",
    watchedMs: 250,
    idleMs: 2000,
    async poll() {
      const found = await faults.leases.list();
      const existing = new Set(found.map(({ id }): Key => `fault/${id}`));

      for (const fault of found) {
        const key: Key<"fault"> = `fault/${fault.id}`;
        const before = live.get(key);
        // A fault that targets a leader keeps its initial target.
        const entry = before ? { ...before, hits: fault.hits } : entryOf(fault, live);
        live.set(key, entry);
        if (!before)
          live.report({
            type: "fault-started",
            at: entry.since,
            fault: key,
            action: entry.action,
            targets: entry.targets,
          });
      }

      for (const [key] of [...listEntries(live.table, "fault")]) {
        if (existing.has(key)) continue;
        live.delete(key);
        live.report({ type: "fault-ended", at: clock.now(), fault: key });
      }
    },
  };
}

function entryOf({ fault, sinceMs: since, hits }: ActiveFault, live: LiveTable): FaultEntry {
  const { kind } = fault!;
  return { kind: kind!.$case, since, hits, ...describe(kind!, live) };
}

function describe(
  kind: NonNullable<Fault["kind"]>,
  live: LiveTable,
): Pick<FaultEntry, "action" | "targets" | "flows"> {
  const stateOf = (state: ProcessFault_State) =>
    state === ProcessFault_State.PAUSED ? "pause" : "down";

  switch (kind.$case) {
    case "process":
      return { action: stateOf(kind.value.state), targets: targetsOf(kind.value.target, live) };
    case "power":
      return { action: "down", targets: kind.value.nodes.map((name): Key => `node/${name}`) };
    case "container": {
      const { node, state } = kind.value;
      return { action: stateOf(state), targets: [`node/${node}`] };
    }
    case "etcd":
      return { action: etcdAction(kind.value.faults), targets: [`member/${kind.value.node}`] };
    case "network":
      return { action: networkAction(kind.value), ...networkTargets(kind.value) };
    case "http":
    case "dns":
      return { action: kind.$case, targets: podTargets(kind.value.pod) };
    case "stress":
    case "clock": {
      const { target, pod } = kind.value;
      return {
        action: kind.$case === "stress" ? "stress" : "wrong clock",
        targets: target ? targetsOf(target, live) : podTargets(pod),
      };
    }
    case "certificate":
      return {
        action: "expired certificate",
        targets: [`process/${kind.value.node}/${kind.value.component}`],
      };
    case "staleReads":
      return { action: "stale reads", targets: [`process/${kind.value.node}/kube-apiserver`] };
    case "cloud":
      return {
        action:
          kind.value.kind === CloudFault_Kind.THROTTLED
            ? "throttled cloud"
            : "volumes that can't be detached",
        targets: [],
      };
    case "volume":
      return {
        action: kind.value.kind ? "disk faults" : "volume prepared for disk faults",
        targets: [`node/${kind.value.node}`],
      };
    case "restart":
      return { action: "restarts without backoff", targets: [`node/${kind.value.node}`] };
  }
}

function networkAction({ lossPermille, rateBytes, delayMs, packets }: NetworkFault): string {
  const details = [
    lossPermille >= 1000 ? "cut" : lossPermille > 0 && `loss ${lossPermille / 10}%`,
    delayMs > 0 && `delay ${delayMs}ms`,
    rateBytes > 0 && `rate ${rateBytes} B/s`,
    packets?.duplicatePermille && "duplicate",
    packets?.corruptPermille && "corrupt",
  ];
  return details.filter(Boolean).join(", ");
}

function networkTargets({ flows, podFlows }: NetworkFault): Pick<FaultEntry, "targets" | "flows"> {
  const names = new Set(flows.flatMap(({ from, to }) => [from, to]).filter((name) => name !== ""));
  const nodes = [...names].map((name): Key => `node/${name}`);
  const pods = new Set(podFlows.flatMap(({ pod }) => podTargets(pod)));
  return { targets: [...nodes, ...pods], flows: flows.map(({ from, to }) => ({ from, to })) };
}

/**
 * Faults identify pods by UID, which the dashboard doesn't know, so the pod's node is shown as the
 * target.
 */
const podTargets = (pod: PodRef | undefined): Key[] => (pod ? [`node/${pod.node}`] : []);

function etcdAction(faults: FaultSet | undefined): string {
  const { disk, network, clock } = faults ?? {};
  const details = [
    disk?.full && "disk full",
    disk?.syncDelayMs && `disk delay ${disk.syncDelayMs}ms`,
    disk?.syncFailurePermille && `disk errors ${disk.syncFailurePermille / 10}%`,
    network && network.links.length > 0 && "messages",
    clock?.offsetMs && `clock ${clock.offsetMs}ms`,
    clock?.driftPpm && `clock drift ${clock.driftPpm}ppm`,
  ];
  return details.filter(Boolean).join(", ");
}

function targetsOf(text: string, live: LiveTable): Key[] {
  const nodes = [...listEntries(live.table, "node")].map(([key]) => key.slice("node/".length));
  const components = [...listEntries(live.table, "process")].map(([key]): Component => {
    const [, node, component] = key.split("/") as [string, string, string];
    return { node, component, name: `${component}-${node}` };
  });
  const leading = [...listEntries(live.table, "leader")].map(([key, { node }]) => [
    key.slice("leader/".length),
    node,
  ]);
  const etcd = [...listEntries(live.table, "member")]
    .find(([, { role }]) => role === "leader")?.[0]
    .slice("member/".length);
  const target = resolveTarget(text, nodes, components, {
    ...Object.fromEntries(leading),
    ...(etcd ? { etcd } : {}),
  });
  if (target.kind === "node") return [`node/${target.name}`];
  return target.kind === "components"
    ? target.components.map(({ node, component }): Key => `process/${node}/${component}`)
    : [];
}
