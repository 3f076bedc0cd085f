import assert from "node:assert/strict";
import { test } from "node:test";
import { checkConflicts } from "./conflicts.ts";
import type { ClusterFlags } from "./gen/fields.ts";
import { createSpec, parseUp } from "./testing/up.ts";

type Case = Parameters<typeof checkConflicts>[1] & {
  flags: ClusterFlags;
  file?: string;
  /** The two options that the error names. Undefined if the case is allowed. */
  refused?: [string, string];
};

const NODES = "nodes: [{role: control-plane, taints: []}, {role: worker}]";
const POOL = "hollowNodePools: [{name: hollow, count: 1}]";
const KUBEADM = { blank: true, upstream: "/bin" };

const CASES: Case[] = [
  { flags: { federation: true, workers: 0 } },
  { flags: { federation: true }, file: NODES, refused: ["workers", "--federation"] },
  {
    flags: { workers: 1 },
    current: createSpec({ federation: true }),
    refused: ["workers", "--federation"],
  },
  { flags: { cloud: true }, file: POOL, refused: ["hollow nodes", "--cloud"] },
  { flags: { cloud: true, hollowNodes: 0 }, file: POOL },
  {
    flags: { hollowNodes: 1 },
    current: createSpec({}, "networking: {ipFamily: dual}"),
    refused: ["hollow nodes", "IPv6"],
  },
  {
    flags: { controlPlanes: 1 },
    file: NODES,
    refused: ["nodes in a cluster file", "--control-planes"],
  },
  { flags: { controlPlanes: 1 }, file: NODES, current: createSpec({}, NODES) },
  { flags: { blank: true }, file: NODES, refused: ["node labels or taints", "--blank"] },
  { flags: { ...KUBEADM, loadBalancerFlag: ["v=2"] } },
  {
    flags: { ...KUBEADM, proxyMode: "nftables" },
    refused: ["component flags or a proxy mode", "--blank with --upstream"],
  },
  { flags: {}, file: "", isClone: true, refused: ["--config", "--from"] },
  { flags: { cpus: "1" }, isCompose: true, refused: ["node resources", "Docker Compose"] },
];

test("conflicts are found among the flags, the file and the current settings", () => {
  for (const { flags, file, refused, ...circumstances } of CASES) {
    const check = () => checkConflicts(parseUp(flags, file), circumstances);
    if (refused) {
      assert.throws(check, new RegExp(refused.join(" can't be combined with ")));
    } else {
      check();
    }
  }
});
