import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { Registry } from "prom-client";
import type { Pod, Volume } from "../../pods/pod.ts";
import type { VolumeMounter, VolumeSources } from "../../volumes/manager.ts";
import { measuredMounter } from "./mount-metrics.ts";

test("a volume that fails to mount is desired but not actual, and the volumes of a removed pod are neither", async () => {
  const clock = new FakeClock();
  const registry = new Registry();
  const inner: VolumeMounter = {
    addPod: async () => {},
    removePod: async () => {},
    pods: () => [],
    async setUp(_, { volume }) {
      clock.advance(2000);
      if (volume.secret) throw new Error("no such secret");
      return "/data";
    },
  };
  const mounter = measuredMounter(inner, clock, registry);

  const setUp = (volume: Volume) =>
    mounter.setUp(
      { metadata: { uid: "u" } } as Pod,
      { volume, readOnly: false, block: false },
      {} as VolumeSources,
      false,
    );
  const samples = async (name: string) =>
    (await registry.metrics()).split("\n").filter((line) => line.startsWith(name));

  assert.equal(await setUp({ name: "a", emptyDir: {} }), "/data");
  await assert.rejects(setUp({ name: "b", secret: { secretName: "s" } }), /no such secret/);
  assert.deepEqual(await samples("volume_manager_total_volumes"), [
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/secret",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="actual_state_of_world"} 1',
  ]);
  assert.match(
    (await samples("storage_operation_duration_seconds_sum")).join(),
    /"fail-unknown",volume_plugin="kubernetes.io\/secret"} 2$/,
  );

  await mounter.removePod("u");
  assert.deepEqual(await samples("volume_manager_total_volumes"), []);
});
