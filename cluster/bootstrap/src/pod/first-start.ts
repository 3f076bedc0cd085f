import { existsSync, readdirSync } from "node:fs";
import { join as joinPath } from "node:path";
import { removeTree, replaceFile } from "@flotilla/process";
import { BRIDGE_CHECK } from "../claim.ts";
import type { HostPorts } from "../dependencies.ts";
import { init } from "../init.ts";
import { join } from "../join.ts";
import { type HostLayout, KUBELET, STATE } from "../layout.ts";
import { clusterExists } from "./existing-cluster.ts";
import type { Invitation } from "./join-credentials.ts";
import type { Place } from "./ordinals.ts";

/** Says that this machine belongs to a cluster, and not only to an attempt at it. */
const MEMBER = joinPath(STATE, "member");
/** Says that this machine has begun to make the cluster. */
const FOUNDER = joinPath(STATE, "founder");
const JOIN_MS = 600_000;

export interface PodMachine extends Invitation {
  name: string;
  address: string;
  place: Place;
  /** Address (host:port) of the Service in front of all control planes. */
  endpoint: string;
  podSubnet: string;
  serviceSubnet: string;
  /** Further names and addresses at which clients reach the API server. */
  certificateNames: readonly string[];
  /** The addresses of the other control planes whose pods run. */
  otherControlPlanes: readonly string[];
}

export const isMember = (): boolean => existsSync(MEMBER);

/**
 * Makes this pod a machine of the cluster, as `flotilla init` and `flotilla join` do on hosts. All of them start at the same time: the first
 * control plane makes the cluster, and the others wait for it. If the first one has lost its disk, the others have a cluster already, and
 * it joins like them.
 */
export async function firstStart(ports: HostPorts, layout: HostLayout, machine: PodMachine): Promise<void> {
  const { name: nodeName, address, place, endpoint, token, certificateKey, certificateNames } = machine;
  const isControlPlane = place.role === "control-plane";
  const isFirst = isControlPlane && place.number === 0;
  // Others may have joined since an `init` that was interrupted, so it goes on with what is there.
  const hasBegun = existsSync(FOUNDER);
  if (hasBegun || (isFirst && !(await clusterExists(ports.clock, machine.otherControlPlanes)))) {
    replaceFile(FOUNDER, "");
    await init(ports, {
      ...{ nodeName, address, certificateNames, token, certificateKey },
      ...{ podSubnet: machine.podSubnet, serviceSubnet: machine.serviceSubnet, controlPlaneEndpoint: endpoint },
      ...{ tokenTtl_ms: 0, skipTokenPrint: true, uploadCerts: "for good", encryptPodNetwork: false },
      ignored: hasBegun ? ["all"] : [],
    });
    ports.terminal.say("\nThis node has made the cluster. The others join by themselves.");
  } else {
    await removeLeftovers(layout);
    await join(ports, {
      ...{ nodeName, address, endpoint, discoveryToken: token, bootstrapToken: token, hashes: [] },
      ...{ discoveryLimit_ms: JOIN_MS, behindNat: false },
      controlPlane: isControlPlane ? { certificateKey, certificateNames } : undefined,
      // The pod keeps its network when its container restarts, so an interrupted attempt may have left the bridge.
      ignored: [BRIDGE_CHECK],
    });
  }
  replaceFile(MEMBER, "");
}

/** Removes what an attempt to join has left that was interrupted. Nothing runs yet, and the folders themselves are mounted volumes. */
async function removeLeftovers({ host }: HostLayout): Promise<void> {
  for (const folder of [host.kubernetes, KUBELET, host.etcdData, STATE]) {
    if (!existsSync(folder)) continue;
    for (const name of readdirSync(folder)) await removeTree(joinPath(folder, name));
  }
}
