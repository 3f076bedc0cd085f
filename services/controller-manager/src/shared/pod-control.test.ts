import assert from "node:assert/strict";
import { test } from "node:test";
import { DaemonSets, type Pod, Pods } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { PodControl } from "./pod-control.ts";

test("a controller doesn't wait for the deletion of a pod that the cache already shows as deleted", async (t) => {
  const c = startControllers([({ informers }) => void informers.informer(Pods)]);
  t.after(() => c.stop.abort());
  const { client, clock, informers, recorder } = c.context;
  const control = new PodControl(
    { client, clock, recorder: recorder("test") },
    DaemonSets,
    informers.informer(Pods),
  );

  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "DaemonSet", name: "d", uid: "u", controller: true },
  ];
  const metadata = {
    name: "p",
    namespace: "default",
    finalizers: ["example.com/keep"],
    ownerReferences,
  };
  const pod = await c.api.create(Pods, {
    metadata,
    spec: { containers: [{ name: "c", image: "i" }] },
  } as Pod);
  await c.api.delete(Pods, "p", { namespace: "default" });
  await c.run();

  await control.remove("default/d", { metadata: { name: "d", namespace: "default" } }, [pod]);
  await c.run();
  assert.ok(control.isCurrent("default/d"));
});
