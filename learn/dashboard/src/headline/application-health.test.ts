import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key } from "@flotilla/recording";
import { judgeApplication } from "./application-health.ts";

function judge(
  namespace: string,
  { isEndpoint }: { isEndpoint: boolean },
  state: "running" | "dead",
) {
  const pod: Key<"pod"> = `pod/${namespace}/web`;
  const service = { type: "ClusterIP", address: "10.96.0.5", hasSelector: true };
  return judgeApplication(
    new Map<Key, Entry>([
      ["node/worker1", { role: "worker", address: "172.30.0.21", state }],
      [pod, { node: "worker1", status: "Running", ready: isEndpoint, restarts: 0, createdAt: 0 }],
      [`service/${namespace}/web`, { ...service, endpoints: isEndpoint ? [pod] : [] }],
    ]),
  );
}

test("a lab's application is judged by its endpoints, and by the nodes that they are on", () => {
  assert.equal(judge("lab-services", { isEndpoint: true }, "running"), "healthy");
  assert.equal(judge("lab-services", { isEndpoint: true }, "dead"), "degraded");
  assert.equal(judge("lab-services", { isEndpoint: false }, "running"), "down");
  assert.equal(judge("default", { isEndpoint: false }, "running"), undefined);
});
