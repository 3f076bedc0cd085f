import assert from "node:assert/strict";
import { test } from "node:test";
import { withNode } from "@flotilla/cluster-spec";
import { FakeClock } from "@flotilla/testing";
import type { Cluster } from "../../cluster/index.ts";
import { StartupAbortedError } from "./wait.ts";
import { waitForNode } from "./wait-ready.ts";

test("waiting for a node is canceled when the cluster is stopped", async () => {
  const clock = new FakeClock();
  const cluster = {
    spec: { nodes: withNode(withNode([], "control-plane"), "worker") },
    state: { down: [] },
    watchFailures: () => async () => {},
    apiClient: () => ({ list: async () => ({ items: [] }) }),
  } as unknown as Cluster;
  const stopping = new AbortController();
  const waiting = assert.rejects(
    waitForNode(cluster, "worker1", { clock, timeoutMs: 120_000, signal: stopping.signal }),
    StartupAbortedError,
  );
  await clock.advanceAsync(1000);
  stopping.abort();
  await clock.advanceAsync(120_000);
  await waiting;
});
