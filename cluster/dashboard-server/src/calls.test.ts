import assert from "node:assert/strict";
import { test } from "node:test";
import { LiveTable } from "@flotilla/recording";
import { CallGraph } from "./calls.ts";

test("a call fails for a while after a refused connection, and is forgotten with its pod", () => {
  const live = new LiveTable(() => {});
  const running = { node: "n", status: "Running", ready: true, restarts: 0, createdAt: 0 };
  live.set("pod/a/web", { ...running, addresses: ["10.0.0.1"] });
  live.set("service/a/db", { type: "ClusterIP", address: "10.96.0.5", endpoints: [] });

  const graph = new CallGraph();
  const call = (destination: string, { isAccepted }: { isAccepted: boolean }) =>
    graph.record({ client: "10.0.0.1", destination, isAccepted }, 0);
  const statesAt = (nowMs: number) => {
    graph.publish(live, nowMs);
    return live.get("calls/a/web")?.destinations;
  };

  call("10.96.0.5", { isAccepted: false });
  call("192.0.2.1", { isAccepted: true });
  assert.deepEqual(statesAt(60_000), { "10.96.0.5": "failing" });

  call("10.96.0.5", { isAccepted: true });
  assert.deepEqual(statesAt(1000), { "10.96.0.5": "failing" });
  assert.deepEqual(statesAt(60_000), { "10.96.0.5": "working" });

  live.delete("pod/a/web");
  assert.equal(statesAt(60_000), undefined);
});
