import { readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { lowestOomScoreAdj } from "@flotilla/process";
import type { KubeletConfig } from "../config.ts";
import { parseResolvConf, podDns } from "../containers/dns.ts";
import type { NodeFacts } from "../worker/kit.ts";
import type { PodNetwork } from "./network.ts";
import type { OwnNode } from "./own-node.ts";
import type { RuntimeWatch } from "./runtime-watch.ts";

/** Collects the facts about the node that the pod workers need. */
export function createNodeFacts(config: KubeletConfig, from: { own: OwnNode; network: PodNetwork; runtimeWatch: RuntimeWatch }): NodeFacts {
  const cluster = { dns: config.clusterDNS, domain: config.clusterDomain };
  return {
    name: config.nodeName,
    hostIPs: () => from.own.addresses(),
    allocatable: () => from.own.allocatable(),
    memory_bytes: from.own.memory_bytes,
    oomScoreAdjMin: lowestOomScoreAdj(),
    runtimeName: () => from.runtimeWatch.state.name,
    hasFeature: (handler, feature) => from.runtimeWatch.state.handlers.find(({ name }) => name === handler)?.features?.[feature] ?? false,
    networkProblem: () => from.network.problem() ?? from.runtimeWatch.state.problems.find((p) => p.includes("NetworkReady")),
    clusterDomain: config.clusterDomain,
    podDns: (pod, omitted) => podDns(pod, cluster, parseResolvConf(read(config.resolvConf)), omitted),
    hostsFile: () => read(config.hostsFile),
  };
}

/** Reads a file, or returns "" if there is none. It is read each time, because the host's DNS settings may change. */
function read(path: string): string {
  return unlessErrorCode(["ENOENT", "ENOTDIR"], () => readFileSync(path, "utf8")) ?? "";
}
