import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, PodSpec, Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { getRequests } from "./replicas.ts";

const podWith = (spec: PodSpec): Stored<Pod>[] => [
  asStored<Pod>({ metadata: { name: "web" }, spec }),
];
const requesting = (name: string, cpu: string) => ({ name, resources: { requests: { cpu } } });

test("the requests of a pod are those of its containers and sidecars", () => {
  const initContainers = [
    requesting("setup", "1"),
    { ...requesting("log", "20m"), restartPolicy: "Always" },
  ];
  const pods = podWith({ containers: [requesting("a", "100m")], initContainers });
  assert.equal(getRequests(pods, "cpu", undefined).get("web"), 120);
  assert.equal(getRequests(pods, "cpu", "log").get("web"), 20);
  assert.throws(() => getRequests(pods, "memory", undefined), {
    message: "missing request for memory in container a of Pod web",
  });
  assert.throws(() => getRequests(pods, "cpu", "b"), {
    message: "container b not found in Pod web",
  });
});

test("pod-level requests count instead, unless the metric is that of one container", () => {
  const pods = podWith({
    resources: { requests: { cpu: "500m" } },
    containers: [requesting("a", "100m"), { name: "b" }],
  });
  assert.equal(getRequests(pods, "cpu", undefined).get("web"), 500);
  assert.equal(getRequests(pods, "cpu", "a").get("web"), 100);
  assert.throws(() => getRequests(pods, "memory", undefined), {
    message: "missing pod-level request for memory in Pod web",
  });
});
