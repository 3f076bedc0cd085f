import type { Node, ResourceList } from "@flotilla/api";
import { addressAt, parseCidr } from "@flotilla/base";
import type { KubeletConfig } from "../config.ts";
import { evictionReserve } from "../eviction/thresholds.ts";
import { computeAllocatable, type HostResources, machineCapacity } from "./capacity.ts";
import { type NodeIdentity, newNode } from "./registration.ts";
import { getPodCIDRs } from "./routes.ts";
import type { MachineInfo } from "./status.ts";

type Settings = Pick<
  KubeletConfig,
  | "nodeName"
  | "nodeIPs"
  | "reachedByPodNetwork"
  | "nodeLabels"
  | "registerTaints"
  | "providerID"
  | "registerPodCIDR"
  | "maxPods"
  | "nodeCapacity"
  | "systemReserved"
  | "kubeReserved"
  | "eviction"
>;

export interface NodeHardware {
  readonly machineInfo: MachineInfo & { appArmor: boolean };
  readonly resources: HostResources;
}

/** The node on which this kubelet runs: its hardware, its resources, and its Node object. */
export class LocalNode {
  readonly machineInfo;
  readonly memoryBytes: number;
  readonly identity: NodeIdentity;
  readonly capacity: ResourceList;
  readonly reserved: readonly ResourceList[];
  private readonly settings: Settings;
  /** The latest Node object. Undefined until it has been read from the API server. */
  object: Node | undefined;

  constructor({ machineInfo, resources }: NodeHardware, settings: Settings) {
    this.settings = settings;
    const { nodeName, maxPods, nodeCapacity } = settings;
    this.machineInfo = machineInfo;
    this.memoryBytes = resources.memoryBytes;
    this.capacity = machineCapacity(resources, { maxPods, override: nodeCapacity });
    this.reserved = [
      settings.systemReserved,
      settings.kubeReserved,
      evictionReserve(settings.eviction.thresholds, this.capacity),
    ];
    this.identity = {
      name: nodeName,
      hostname: nodeName,
      architecture: this.machineInfo.architecture,
      labels: settings.nodeLabels,
      taints: settings.registerTaints,
      providerID: settings.providerID,
      podCIDR: settings.registerPodCIDR,
    };
  }

  /** Returns the Node object, or the one with which this node will register. */
  objectOrNew(): Node {
    return this.object ?? newNode(this.identity, {});
  }

  /**
   * Returns the addresses at which this node is reached. Those in the pod network are known once
   * the node has a pod CIDR.
   */
  addresses(): readonly string[] {
    const { nodeIPs, reachedByPodNetwork } = this.settings;
    const podCIDRs = reachedByPodNetwork && this.object ? getPodCIDRs(this.object) : [];
    return podCIDRs.length > 0 ? podCIDRs.map((cidr) => addressAt(parseCidr(cidr)!, 0)) : nodeIPs;
  }

  /**
   * Returns the resources that pods can request. Resources that others have added to the node come
   * from its status.
   */
  allocatable(): ResourceList {
    return {
      ...this.object?.status?.allocatable,
      ...computeAllocatable(this.capacity, this.reserved),
    };
  }
}
