import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { type Docker, removeContainers } from "./docker.ts";

test("hundreds of containers are removed with bounded concurrency, and failed removals are retried", async () => {
  const clock = new FakeClock();
  const remaining = new Set(Array.from({ length: 300 }, (_, i) => `c${i}`));
  const slow = new Set(["c7", "c200"]);
  let inFlight = 0;
  let maxInFlight = 0;
  const docker: Partial<Docker> = {
    ids: async () => [...remaining],
    async remove(id) {
      maxInFlight = Math.max(maxInFlight, ++inFlight);
      await new Promise(setImmediate);
      inFlight--;
      if (slow.delete(id)) throw new Error("no response");
      remaining.delete(id);
    },
  };

  let done = false;
  const removal = removeContainers({ clock, docker: docker as Docker, log: silentLogger }, [
    "flotilla.cluster=a",
  ]).then(() => (done = true));
  while (!done) {
    clock.advance(100);
    await new Promise(setImmediate);
  }
  await removal;

  assert.deepEqual([remaining.size, maxInFlight], [0, 8]);
});
