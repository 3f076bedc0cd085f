import { existsSync, readdirSync } from "node:fs";
import { join as joinPath } from "node:path";
import type { Failover } from "@flotilla/cluster-spec";
import { removeTree, replaceFile } from "@flotilla/process";
import { BRIDGE_CHECK } from "../claim.ts";
import type { HostDeps } from "../dependencies.ts";
import { onHost } from "../host-machine.ts";
import { init } from "../init.ts";
import { join } from "../join.ts";
import { type HostLayout, KUBELET, STATE } from "../layout.ts";
import { clusterExists } from "./existing-cluster.ts";
import type { JoinCredentials } from "./join-credentials.ts";
import type { NodeOrdinal } from "./ordinals.ts";

/** Marker file: `init` or `join` has completed on this node. */
const MEMBER_MARKER = joinPath(STATE, "member");
/** Marker file: this node has started `init`. */
const INIT_MARKER = joinPath(STATE, "init-node");
const JOIN_MS = 600_000;

export interface PodNode extends JoinCredentials {
  name: string;
  address: string;
  ordinal: NodeOrdinal;
  /** Address (host:port) of the Service in front of all control planes. */
  endpoint: string;
  podSubnet: string;
  serviceSubnet: string;
  /** Only used by the node that creates the cluster. */
  failover: Failover;
  /** Extra SANs for the API server's certificate. */
  certificateNames: readonly string[];
  /** Addresses of the other control plane nodes whose pods are running. */
  otherControlPlanes: readonly string[];
}

export const isMember = (): boolean => existsSync(MEMBER_MARKER);

/**
 * Runs `init` or `join` in this pod. All pods start concurrently: the first control plane node
 * creates the cluster, and the others wait for it. If the first one has lost its disk, the others
 * already have a cluster, and it joins that.
 */
export async function firstStart(deps: HostDeps, layout: HostLayout, node: PodNode): Promise<void> {
  const {
    name: nodeName,
    address,
    ordinal,
    endpoint,
    token,
    certificateKey,
    certificateNames,
  } = node;
  const isControlPlane = ordinal.role === "control-plane";
  const isFirst = isControlPlane && ordinal.number === 0;

  // Other nodes may have joined since `init` was interrupted, so resume with the existing files.
  const isResuming = existsSync(INIT_MARKER);
  if (isResuming || (isFirst && !(await clusterExists(deps.clock, node.otherControlPlanes)))) {
    replaceFile(INIT_MARKER, "");
    await init(onHost(deps), {
      nodeName,
      address,
      certificateNames,
      token,
      certificateKey,
      podSubnet: node.podSubnet,
      serviceSubnet: node.serviceSubnet,
      failover: node.failover,
      controlPlaneEndpoint: endpoint,
      tokenTtlMs: 0,
      skipTokenPrint: true,
      uploadCerts: "permanent",
      encryptPodNetwork: false,
      ignored: isResuming ? ["all"] : [],
    });
    deps.terminal.print("\nThis node created the cluster. The others join automatically.");
  } else {
    await removeLeftovers(layout);
    await join(onHost(deps), {
      nodeName,
      address,
      endpoint,
      discoveryToken: token,
      bootstrapToken: token,
      hashes: [],
      discoveryTimeoutMs: JOIN_MS,
      behindNat: false,
      controlPlane: isControlPlane ? { certificateKey, certificateNames } : undefined,
      // The pod keeps its network when its container restarts, so an interrupted attempt may have
      // left the bridge.
      ignored: [BRIDGE_CHECK],
    });
  }

  replaceFile(MEMBER_MARKER, "");
}

/**
 * Cleans up after an interrupted join. Nothing is running yet, and the directories themselves are
 * mounted volumes.
 */
async function removeLeftovers({ host }: HostLayout): Promise<void> {
  for (const dir of [host.kubernetes, KUBELET, host.etcdData, STATE]) {
    if (!existsSync(dir)) continue;
    for (const name of readdirSync(dir)) await removeTree(joinPath(dir, name));
  }
}
