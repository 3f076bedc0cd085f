import assert from "node:assert/strict";
import { test } from "node:test";
import { withMachine } from "@flotilla/cluster-spec";
import { FakeClock } from "@flotilla/testing";
import type { Cluster } from "../../cluster/index.ts";
import { Interrupted } from "./wait.ts";
import { settleMachine } from "./wait-ready.ts";

test("waiting for one node is given up when the cluster is stopped", async () => {
  const clock = new FakeClock();
  const cluster = {
    spec: { machines: withMachine(withMachine([], "control-plane"), "worker") },
    state: { down: [] },
    watchFailures: () => async () => {},
    apiClient: () => ({ list: async () => ({ items: [] }) }),
  } as unknown as Cluster;
  const stopping = new AbortController();
  const waiting = assert.rejects(settleMachine(cluster, clock, "worker1", 120_000, stopping.signal), Interrupted);
  await clock.advanceAsync(1000);
  stopping.abort();
  await clock.advanceAsync(120_000);
  await waiting;
});
