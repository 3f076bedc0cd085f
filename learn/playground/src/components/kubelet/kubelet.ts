import { createInformerFactory, type EventRecorder } from "@flotilla/client";
import { Kubelet, type KubeletConfig } from "@flotilla/kubelet/core";
import {
  connectRuntime,
  type SimulatedRuntime,
  simulatedConfig,
} from "@flotilla/kubelet/simulated";
import { FileTree } from "@flotilla/shell";
import type { NodeContainers } from "../../containers/node-containers.ts";
import { DOMAIN, NAME_SERVER } from "../../network/names.ts";
import type { PodNetwork } from "../../network/pod-network.ts";
import type { Program } from "../../virtual/supervisor.ts";
import { accessOfNode, connect } from "../access.ts";
import { type StaticPods, simulatedHost } from "./host.ts";
import type { KubeletServer } from "./kubelet-server.ts";
import { createProbeClient, NO_PROBE_CLIENT } from "./probe-network.ts";
import { kubeletServer } from "./server.ts";
import { SimulatedMounter } from "./volumes.ts";

export interface KubeletOptions {
  readonly node: string;
  readonly address: string;
  readonly servers: readonly string[];
  readonly runtime: SimulatedRuntime;
  /** Settings that differ from the defaults, such as the node's labels and taints. */
  readonly config?: Partial<KubeletConfig>;
  readonly staticPods?: StaticPods | undefined;
  /**
   * What the kubelet needs to run programs in containers. Undefined if the containers are hollow.
   * The kubelet then can't probe them, serves no requests and records no events.
   */
  readonly programs?: {
    readonly containers: NodeContainers;
    readonly network: PodNetwork;
    /** Called when the kubelet listens. */
    readonly listens: (port: KubeletServer) => void;
  };
}

const PORT = 10250;
const SETTINGS: Partial<KubeletConfig> = {
  clusterDNS: [NAME_SERVER],
  clusterDomain: DOMAIN,
  maxPods: 40,
  nodeCapacity: { cpu: "4", memory: "8Gi", "ephemeral-storage": "100Gi" },
};
/**
 * How long a response or an event of the runtime takes to reach the kubelet. It may be out of date
 * by then.
 */
const CRI_LATENCY_MS = { min: 1, max: 3 };

/** Events would be a third of all writes in a simulation, and no check reads them. */
const NO_EVENTS: EventRecorder = { event() {}, async flush() {} };

/**
 * Runs the real kubelet on a simulated host. The node's disk and its container runtime outlive the
 * kubelet's process.
 */
export function kubelet(options: KubeletOptions): Program {
  const { node, address, servers, runtime, programs, staticPods } = options;
  const config = { ...simulatedConfig(node, address), ...SETTINGS, ...options.config };
  const disk = programs?.containers.disk ?? new FileTree();
  const mounter = new SimulatedMounter(disk, config.rootDirectory);

  return (process) => {
    const { clock, random, log, enter } = process;
    const client = connect(process, accessOfNode(node, servers));
    const informers = createInformerFactory({ clock, random, log, client });

    const { min, max } = CRI_LATENCY_MS;
    const deliver = (code: () => void) =>
      void clock.setTimeout(code, min + random.next() * (max - min));
    const cri = connectRuntime({ enter, deliver, exited: process.exited }, runtime);

    const network = programs
      ? createProbeClient(clock, { address, node, enter }, programs.network)
      : NO_PROBE_CLIENT;
    const reach = { ...network, execSync: cri.execSync };
    const host = simulatedHost({ node, disk, mounter, reach, runtime, staticPods });
    const recorder = programs ? undefined : NO_EVENTS;

    const running = new Kubelet(
      { clock, random, log, host, recorder, runtime: cri, api: { client, informers } },
      config,
    );
    running.start(PORT);
    programs?.listens(kubeletServer(process, running, runtime, programs.containers));
  };
}
