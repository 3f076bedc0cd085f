import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { PodAdmitter, type PodAdmitterDeps } from "./pod-admitter.ts";

/**
 * Admits a pod that selects a node label which the kubelet hasn't observed yet. Returns what
 * happens to the pod.
 */
async function outcome(readNode: () => Promise<Node>): Promise<string[]> {
  const pod: Pod = {
    metadata: { name: "p", namespace: "default", uid: "u" },
    spec: { containers: [], nodeSelector: { disk: "ssd" } },
  };

  const calls: string[] = [];
  const worker = {
    terminate: (_graceSeconds: number, { reason }: { reason: string }) => calls.push(reason),
  };
  const deps = {
    clock: new FakeClock(),
    podCache: { peek() {} },
    workers: {
      otherActivePods: () => [],
      update: () => calls.push("admitted"),
      get: () => (calls.length > 0 ? worker : undefined),
    },
    events: { emit() {} },
    host: () => ({
      node: { metadata: {} },
      allocatable: {},
      pressures: [],
      allowedUnsafeSysctls: [],
    }),
    newest: () => pod,
    readNode,
  };
  const admitter = new PodAdmitter(deps as unknown as PodAdmitterDeps);

  admitter.admit(pod);
  admitter.admit(pod);
  await new Promise(setImmediate);
  return calls;
}

test("the node is read again before a pod is rejected because of its labels", async () => {
  assert.deepEqual(await outcome(async () => ({ metadata: { labels: { disk: "ssd" } } })), [
    "admitted",
  ]);
  assert.deepEqual(await outcome(async () => ({ metadata: {} })), ["admitted", "NodeAffinity"]);
  assert.deepEqual(await outcome(() => Promise.reject(new Error("no response"))), [
    "admitted",
    "NodeAffinity",
  ]);
});
