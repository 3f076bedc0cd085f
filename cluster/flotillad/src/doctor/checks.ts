import type { HostFacts } from "./facts.ts";
import {
  cgroups,
  fuse,
  kernelFeatures,
  namespaces,
  networkModules,
  nftables,
  selinux,
  subordinateIds,
  tools,
  tun,
  userModeNetwork,
} from "./kernel-checks.ts";
import { nodeNetwork } from "./node-network.ts";
import type { Finding, Verdict } from "./report.ts";
import { disk, memory, ports, subnets } from "./resource-checks.ts";
import { containerd, crun, docker } from "./runtime-checks.ts";

/** All checks by name, causes before their consequences. Each is a pure function. */
const CHECKS: Record<string, (facts: HostFacts) => Verdict> = {
  tools,
  namespaces,
  "subordinate-ids": subordinateIds,
  "network-modules": networkModules,
  nftables,
  "kernel-features": kernelFeatures,
  tun,
  fuse,
  "user-mode-network": userModeNetwork,
  selinux,
  cgroups,
  crun,
  docker,
  containerd,
  subnets,
  "node-network": nodeNetwork,
  ports,
  memory,
  disk,
};

export const diagnose = (facts: HostFacts): Finding[] =>
  Object.entries(CHECKS).map(([name, check]) => ({ name, ...check(facts) }));
