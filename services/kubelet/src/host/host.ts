import type { RestartFaults } from "../actions/restart-delays.ts";
import type { PodCache } from "../cri/pod-cache.ts";
import type { Devices } from "../devices/manager.ts";
import type { HostStats } from "../eviction/host-stats.ts";
import type { HostFiles } from "../files/host-files.ts";
import type { NodeHardware } from "../node/local-node.ts";
import type { NodeNetwork } from "../node/network.ts";
import type { NodePluginDeps, NodePlugins } from "../plugins/node-plugins.ts";
import type { Pod } from "../pods/pod.ts";
import type { ProbeClient } from "../probes/handler.ts";
import type { ManifestDeps } from "../sources/manifests.ts";
import type { Slots } from "../starts/slots.ts";
import type { VolumeMounter } from "../volumes/manager.ts";

/**
 * Everything that the kubelet needs from the node's operating system. Apart from its servers, the
 * kubelet touches no file, socket or process in any other way, so the same code runs on Linux
 * (`createLinuxHost`) and in the simulation. Upstream's counterparts are the OSInterface, cAdvisor,
 * Mounter, Subpather and ContainerManager in kubelet.Dependencies.
 */
export interface Host extends NodeHardware {
  /** The lowest oom_score_adj that containers can get. */
  readonly oomScoreAdjMin: number;
  readonly files: HostFiles;
  readonly stats: HostStats;
  readonly network: NodeNetwork;
  /** How probes and lifecycle hooks connect to containers. */
  readonly probeClient: ProbeClient;
  readonly restartFaults: RestartFaults;
  /** Limits how many containers start at the same time. */
  readonly startSlots: Slots;
  /**
   * Creates the device manager.
   * @param changed called when devices are added or removed, or their health changes
   */
  createDevices(changed: () => void): Devices;
  /** Returns the CSI and DRA plugins, or undefined if the host can't run any. */
  createPlugins(deps: NodePluginDeps): NodePlugins | undefined;
  createMounter(plugins: NodePlugins | undefined): VolumeMounter;
  /** Delivers the static pods at the start and after each change, until the signal aborts. */
  watchStaticPods(
    deps: ManifestDeps & { podCache: PodCache },
    deliver: (pods: Pod[]) => void,
    signal: AbortSignal,
  ): Promise<void>;
  /** Rotates the logs of running containers until the signal aborts. */
  rotateLogs(podCache: PodCache, signal: AbortSignal): Promise<void>;
}
