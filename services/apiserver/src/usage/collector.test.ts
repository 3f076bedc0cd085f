import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { UsageCollector } from "./collector.ts";

/**
 * A kubelet that responds after `kubelet.delayMs`, reporting the call number as its memory usage.
 */
function setUp() {
  const clock = new FakeClock();
  const kubelet = { delayMs: 0, calls: 0 };
  const request = async (): Promise<IncomingMessage> => {
    const workingSetBytes = ++kubelet.calls;
    await new Promise<void>((resolve) => clock.setTimeout(resolve, kubelet.delayMs));
    const text = JSON.stringify({ node: { memory: { workingSetBytes } }, pods: [] });
    return Object.assign(Readable.from([Buffer.from(text)]), {
      statusCode: 200,
    }) as unknown as IncomingMessage;
  };
  const collector = new UsageCollector(clock, silentLogger, { request });

  /** Streams need event loop iterations, which the fake clock doesn't provide. */
  const advance = async (timeMs: number) => {
    await clock.advanceAsync(timeMs);
    for (let turn = 0; turn < 5; turn++) await new Promise((resolve) => setImmediate(resolve));
  };

  /**
   * Reads the usage while the clock advances. Returns which scrape was used, and how long the read
   * took.
   */
  const read = async () => {
    const startedMs = clock.monotonic();
    let tookMs: number | undefined;
    const reading = collector.read(["a"]).then((usage) => {
      tookMs = clock.monotonic() - startedMs;
      return usage.get("a")?.summary.node.memory?.workingSetBytes;
    });
    for (await advance(0); tookMs === undefined;) await advance(500);
    return [await reading, tookMs];
  };

  return { advance, kubelet, read };
}

test("the response of a slow kubelet is kept for the next request", async () => {
  const { advance, kubelet, read } = setUp();
  kubelet.delayMs = 12_000;
  assert.deepEqual(await read(), [undefined, 5_000]);
  await advance(10_000);
  assert.deepEqual([await read(), kubelet.calls], [[1, 1_000], 2]);
  await advance(12_000);
  assert.equal((await read())[0], 2);
});

test("requests within five seconds share a scrape, and stale results aren't served", async () => {
  const { advance, kubelet, read } = setUp();
  assert.equal((await read())[0], 1);
  await advance(4_000);
  assert.equal((await read())[0], 1);
  await advance(1_000);
  assert.equal((await read())[0], 2);
  kubelet.delayMs = 200_000;
  await advance(100_000);
  assert.equal((await read())[0], 2, "the host is busy");
  await advance(20_000);
  assert.equal((await read())[0], undefined);
});
