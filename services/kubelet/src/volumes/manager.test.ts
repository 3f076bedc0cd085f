import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { makePod } from "../testing/harness.ts";
import { VolumeManager, type VolumeMounter, type VolumeSources } from "./manager.ts";

test("a failed volume is reported after the others are set up, so that a retry doesn't write to them concurrently", async () => {
  const slow = Promise.withResolvers<string>();
  const mounter: VolumeMounter = {
    addPod: async () => {},
    removePod: async () => {},
    pods: () => [],
    setUp: (_pod, { volume }) =>
      volume.name === "slow" ? slow.promise : Promise.reject(new Error("no driver")),
  };
  const names = ["broken", "slow"];
  const pod = makePod("web", {
    containers: [
      {
        name: "app",
        image: "app",
        volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })),
      },
    ],
    volumes: names.map((name) => ({ name, emptyDir: {} })),
  });

  // An emptyDir reads no objects.
  const mounted = new VolumeManager(mounter, () => {}).mount(pod, {} as VolumeSources);
  assert.equal(
    await Promise.race([mounted.catch(() => "failed"), setImmediate("waiting")]),
    "waiting",
  );

  slow.resolve("/slow");
  await assert.rejects(mounted, /SetUp failed for volume "broken" : no driver/);
});
