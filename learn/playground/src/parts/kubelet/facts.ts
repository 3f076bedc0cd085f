import type { Pod } from "@flotilla/api";
import type { ObservedPod } from "@flotilla/kubelet/cri/observed.ts";
import type { ProbeManager } from "@flotilla/kubelet/probes/manager.ts";
import type { ContainerFacts } from "@flotilla/kubelet/status/containers.ts";
import type { NodeContainers } from "../../containers/node-containers.ts";
import type { Starts } from "./starts.ts";

export interface FactSources {
  readonly probes: Pick<ProbeManager, "readiness" | "startup">;
  readonly starts: Pick<Starts, "failure">;
  readonly containers: NodeContainers | undefined;
}

const MESSAGE_PATH = "/dev/termination-log";

/** What the status of a pod tells besides the states of its containers. */
export const factsOf = ({ metadata }: Pod, observed: ObservedPod, { probes, starts, containers }: FactSources): ContainerFacts => ({
  runtimeName: "hollow",
  startFailure: (name) => starts.failure(metadata.uid!, name),
  started: ({ startupProbe }, id) => !startupProbe || probes.startup(id) === true,
  ready: ({ readinessProbe }, id) => !readinessProbe || probes.readiness(id) === true,
  resources: () => undefined,
  devices: () => undefined,
  terminationMessage({ terminationMessagePath = MESSAGE_PATH, terminationMessagePolicy }, id) {
    const hasFailed = observed.containers.some((one) => one.id === id && one.exitCode !== 0);
    return containers?.find(id)?.lastWords(terminationMessagePath, hasFailed && terminationMessagePolicy === "FallbackToLogsOnError");
  },
});
