import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@flotilla/base";
import { PodSandboxConfig } from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { ImageManager } from "./manager.ts";
import type { PullRecords } from "./pull-records.ts";

/** Pulls two images that take a second each, and returns the durations in their events. */
async function pullTwo(serial: boolean): Promise<string[]> {
  const clock = new FakeClock();
  const runtime = {
    imageStatus: async () => undefined,
    listImages: async () => [],
    pullImage: () => sleep(clock, 1000) as Promise<never>,
  };
  const records = { pulled() {} } as unknown as PullRecords;
  const images = new ImageManager({ clock, log: silentLogger, runtime }, records, { serial });

  const durations: string[] = [];
  const pulls = ["a", "b"].map((image) =>
    images.ensure({
      pod: { metadata: { uid: image } } as Pod,
      image,
      pullPolicy: undefined,
      secrets: [],
      sandbox: PodSandboxConfig.create(),
      runtimeHandler: "",
      emit: (_type, _reason, message) => durations.push(...(/\w+ \(.*\)/.exec(message) ?? [])),
      signal: new AbortController().signal,
    }),
  );
  for (const stepMs of [0, 1000, 0, 1000]) await clock.advanceAsync(stepMs);
  await Promise.all(pulls);
  return durations;
}

test("with serializeImagePulls, a pull waits for the one before", async () => {
  const first = "1s (1s including waiting)";
  assert.deepEqual(await pullTwo(false), [first, first]);
  assert.deepEqual(await pullTwo(true), [first, "1s (2s including waiting)"]);
});
