import type { PodStatus } from "@flotilla/api";
import type { ObservedPod } from "../cri/observed.ts";
import { allContainers, allStatuses, type Pod, usesHostNetwork } from "../pods/pod.ts";
import type { ProbeManager } from "../probes/manager.ts";

export interface AttachProbesDeps {
  readonly node: { hostIPs(): readonly string[] };
  readonly probes: Pick<ProbeManager, "add" | "retain">;
}

/** Starts and stops probes, so that exactly the running containers have them. */
export function attachProbes(
  deps: AttachProbesDeps,
  pod: Pod,
  observed: ObservedPod,
  previous: PodStatus,
): void {
  const running = observed.containers.filter((c) => c.state === "running");
  deps.probes.retain(pod.metadata.uid, new Set(running.map((c) => c.id)));
  const podIP = usesHostNetwork(pod)
    ? (deps.node.hostIPs()[0] ?? "127.0.0.1")
    : observed.sandboxes.find((s) => s.ready)?.ips[0];
  if (!podIP) return;
  const reported = allStatuses(previous);
  for (const observedContainer of running) {
    const container = allContainers(pod).find((c) => c.name === observedContainer.name);
    if (!container) continue;
    const before = reported.find((s) => s.containerID?.endsWith(`://${observedContainer.id}`));
    deps.probes.add(
      pod,
      container,
      observedContainer.id,
      podIP,
      observedContainer.startedAtMs,
      before,
    );
  }
}
