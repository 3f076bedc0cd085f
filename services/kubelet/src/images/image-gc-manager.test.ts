import assert from "node:assert/strict";
import { test } from "node:test";
import type { Logger } from "@flotilla/base";
import { Container, Image } from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import { ImageGCManager } from "./image-gc-manager.ts";

const log = { info() {}, warn() {} } as unknown as Logger; // the collector uses no other methods
const disk = (availableBytes: number) => ({ capacityBytes: 1000, availableBytes });

function collector(settings: { maxAgeMs?: number } = {}) {
  const clock = new FakeClock();
  const images = new Map(
    [100, 60, 50].map((size) => [
      `i${size}`,
      Image.create({ id: `i${size}`, repoTags: [`i${size}:1`], size }),
    ]),
  );
  const used = new Set<string>();
  const events: string[] = [];

  const runtime = {
    listImages: async () => [...images.values()],
    listContainers: async () => [...used].map((imageRef) => Container.create({ imageRef })),
    removeImage: async (id: string) => void images.delete(id),
    imageDirectory: async () => "/",
  };
  const event = (reason: string, message: string) => void events.push(`${reason}: ${message}`);
  const limits = { highPercent: 85, lowPercent: 80, minAgeMs: 120_000, maxAgeMs: 0, ...settings };

  return {
    clock,
    images,
    used,
    events,
    collector: new ImageGCManager({ clock, log, runtime, event }, limits),
  };
}

test("images are removed from 85% down to 80%, least recently used first, and never while a container uses them", async () => {
  const t = collector();
  t.used.add("i60").add("i50:1");
  await t.collector.collect(disk(500));
  t.used.delete("i60");
  t.clock.advance(200_000);
  await t.collector.collect(disk(160));
  assert.equal(t.images.size, 3); // 84 % are in use
  await t.collector.collect(disk(150));
  assert.deepEqual([...t.images.keys()], ["i60", "i50"]);
  assert.deepEqual(t.events, []);
});

test("new images are kept, and an event reports that this isn't enough", async () => {
  const t = collector();
  await t.collector.collect(disk(0));
  assert.equal(t.images.size, 3);
  assert.match(t.events[0]!, /^FreeDiskSpaceFailed: .*\(100% of 1000 B used\).*\(freed 0 bytes\)/);
});

test("images unused for longer than the maximum age are removed regardless of disk usage", async () => {
  const t = collector({ maxAgeMs: 600_000 });
  t.used.add("i50");
  await t.collector.collect(disk(900));
  t.clock.advance(700_000);
  await t.collector.collect(disk(900));
  assert.deepEqual([...t.images.keys()], ["i50"]);
});

test("an image is kept if any runtime handler pins it, because a removal by ID would affect them all", async () => {
  const t = collector();
  t.images.set("in Docker", Image.create({ id: "i100", pinned: true }));
  await t.collector.removeUnused();
  assert.deepEqual([...t.images.keys()], ["i100", "in Docker"]);
});
