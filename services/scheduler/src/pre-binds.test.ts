import assert from "node:assert/strict";
import { test } from "node:test";
import { PersistentVolumeClaims, type Pod, Pods, StorageClasses, type Stored } from "@flotilla/api";
import { PreBinds } from "./pre-binds.ts";
import { requesting, setUp } from "./testing/harness.ts";

const pod = { metadata: { uid: "a" } } as Stored<Pod>;

test("a victim that waits for its volume loses its reservation, but isn't deleted", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  s.api.seed(StorageClasses, {
    metadata: { name: "made" },
    provisioner: "disks.example.com",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const spec = {
    storageClassName: "made",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  s.api.seed(PersistentVolumeClaims, { metadata: { namespace: "default", name: "data" }, spec });
  await s.start();

  await s.pod("low", {
    ...requesting("1"),
    volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }],
  });
  await s.pass();

  const boss = await s.pod("boss", { priority: 9, ...requesting("1") });
  await s.pass(3_000);
  assert.deepEqual(s.where(), { low: "", boss: "w1" });

  const { status } = await s.api.get(Pods, "low", { namespace: "default" });
  assert.deepEqual(
    [status!.nominatedNodeName, status!.conditions!.map(({ type }) => type)],
    [undefined, ["PodScheduled"]],
  );
  assert.deepEqual(
    s.events().filter((event) => /preempted/i.test(event)),
    [
      `Normal Preempted Preempted by pod ${boss.metadata.uid} on node w1 (in kube-scheduler memory).`,
      'Warning FailedScheduling running PreBind plugin "VolumeBinding": preempted by DefaultPreemption',
    ],
  );
});

test("a preempted pod isn't bound even if its plugin ignores the signal, and later reservations are released", async () => {
  for (const plugins of [["first"], ["first", "second"]]) {
    const preBinds = new PreBinds();
    const released: string[] = [];
    const commit = async () => assert.ok(preBinds.preempt(pod));
    const reservations = plugins.map((plugin) => ({
      plugin,
      commit,
      release: () => void released.push(plugin),
    }));
    await assert.rejects(preBinds.run(pod, reservations, undefined), {
      message: "preempted by DefaultPreemption",
    });
    assert.deepEqual(released, plugins.slice(1));
  }
});

test("a pod whose reservations are complete can only be preempted by deleting it", async () => {
  const preBinds = new PreBinds();
  await preBinds.run(pod, [], undefined);
  assert.equal(preBinds.preempt(pod), false);
});
