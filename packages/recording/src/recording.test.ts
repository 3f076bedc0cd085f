import assert from "node:assert/strict";
import { test } from "node:test";
import { randomInt, seededRandom } from "@flotilla/base";
import {
  type ClusterEvent,
  type Entry,
  type Key,
  LiveTable,
  objectAt,
  type PodEntry,
  Recording,
  type SegmentFiles,
  tableAt,
} from "./index.ts";

/** Files in memory. `pack` halves their size, as if it compressed them. */
class MemoryFiles implements SegmentFiles {
  readonly texts = new Map<number, string>();
  readonly packed = new Set<number>();
  list = () => [...this.texts].map(([start, text]) => ({ start, bytes: text.length }));
  append = (start: number, text: string) =>
    void this.texts.set(start, (this.texts.get(start) ?? "") + text);
  read = async (start: number) => this.texts.get(start)!;
  remove = (start: number) => void this.texts.delete(start);
  async pack(start: number) {
    this.packed.add(start);
    return this.texts.get(start)!.length / 2;
  }
  get bytes() {
    return [...this.texts].reduce(
      (sum, [start, { length }]) => sum + (this.packed.has(start) ? length / 2 : length),
      0,
    );
  }
}

function disk() {
  const parts = {
    frames: new MemoryFiles(),
    events: new MemoryFiles(),
    objects: new MemoryFiles(),
  };
  return { parts, files: (stream: keyof typeof parts) => parts[stream] };
}
const pod = (node: string, restarts = 0): PodEntry => ({
  node,
  status: "Running",
  ready: true,
  restarts,
  createdAt: 1,
});

for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
  test(`what is read back equals what was live, with crashes and restarts (seed ${seed})`, async () => {
    const random = seededRandom(seed);
    const { parts, files } = disk();
    const live = new LiveTable(() => {});
    let recording = new Recording(files, () => live.table);
    const seen: { at: number; table: [Key, Entry][]; version: unknown }[] = [];
    const events: ClusterEvent[] = [];
    let version: unknown;
    let at = 1000;

    for (let step = 0; step < 600; step++) {
      at += randomInt(random, 50) + 1;
      const key: Key<"pod"> = `pod/default/p${randomInt(random, 30)}`;
      if (random.next() < 0.3) {
        live.delete(key);
      } else {
        live.set(key, pod(`worker${randomInt(random, 9)}`, randomInt(random, 3)));
      }
      if (random.next() < 0.2) {
        live.report({ type: "pod-ready", at: at - randomInt(random, 40), pod: key });
      }

      const frame = live.take(at);
      if (frame) recording.add(frame);
      events.push(...(frame?.events ?? []));

      if (random.next() < 0.1) {
        version =
          random.next() < 0.2
            ? undefined
            : {
                metadata: {
                  resourceVersion: String(step),
                  text: "x".repeat(randomInt(random, 30_000)),
                },
              };
        recording.addObject(at, "pod/default/web", version ?? null);
      }
      seen.push({ at, table: [...live.table].sort(), version });

      if (random.next() > 0.01) continue;
      // flotillad crashes mid-write. Its successor starts with an empty table and observes the same
      // cluster.
      for (const stream of Object.values(parts)) {
        if (stream.texts.size > 0) stream.append(Math.max(...stream.texts.keys()), '{"at":99,"ent');
      }
      recording = new Recording(files, () => live.table);
      if (version) recording.addObject(at, "pod/default/web", version);
    }

    for (let sample = 0; sample < 40; sample++) {
      const { at, table, version } = seen[randomInt(random, seen.length)]!;
      const read = await recording.table(at);
      assert.deepEqual(Object.entries(read.entries).sort(), table, `the table at ${at}`);
      const history = await recording.history(0, at);
      const before = events.filter((event) => event.at <= at).sort((a, b) => a.at - b.at);
      assert.deepEqual(history.events, before);
      assert.deepEqual(
        await recording.object("pod/default/web", at),
        version,
        `the object at ${at}`,
      );
    }

    const from = seen[200]!.at;
    const to = seen[500]!.at;
    const excerpt = await recording.excerpt(from, to);
    for (const { at, table, version } of seen.slice(200, 501)) {
      assert.deepEqual(
        Object.entries(tableAt(excerpt.frames, at).entries).sort(),
        table,
        `the excerpt's table at ${at}`,
      );
      assert.deepEqual(
        objectAt(excerpt.objects, "pod/default/web", at),
        version,
        `the excerpt's object at ${at}`,
      );
    }
    assert.deepEqual(excerpt.events, (await recording.history(from, to)).events);
  });
}

test("a recording stays within its size limit by dropping its oldest data", async () => {
  const { parts, files } = disk();
  const live = new LiveTable(() => {});
  const bytesMax = 8_000_000;
  const recording = new Recording(files, () => live.table, bytesMax);
  for (let at = 1; at <= 60_000; at++) {
    live.set(`pod/default/p${at % 50}`, pod("worker1", at));
    live.report({ type: "pod-ready", at, pod: `pod/default/p${at % 50}` });
    recording.add(live.take(at)!);
  }
  await new Promise((resolve) => setImmediate(resolve));
  assert.ok(parts.frames.bytes + parts.events.bytes + parts.objects.bytes <= bytesMax);
  const { start, events, thinned } = await recording.history(0, 60_000);
  assert.ok(start > 1, `it begins at ${start}`);
  assert.equal(thinned, true);
  assert.equal(events.length, 5000);
  assert.deepEqual(Object.keys((await recording.table(60_000)).entries).length, 50);
});

test("with 10,000 pods, a change of one pod is a small frame, and any point in time is read back quickly", async () => {
  const { files } = disk();
  const live = new LiveTable(() => {});
  const recording = new Recording(files, () => live.table);
  for (let i = 0; i < 10_000; i++) live.set(`pod/default/p${i}`, pod(`hollow${i % 1000}`));
  recording.add(live.take(1)!);
  for (let at = 2; at < 3000; at++) {
    live.set(`pod/default/p${at}`, pod("hollow1", 1));
    const frame = live.take(at)!;
    assert.ok(JSON.stringify(frame).length < 250);
    recording.add(frame);
  }
  const before = process.cpuUsage();
  const { entries } = await recording.table(2000);
  assert.equal(
    Object.values(entries).filter((entry) => (entry as PodEntry).restarts === 1).length,
    1999,
  );
  const usedMs = process.cpuUsage(before).user / 1000;
  assert.ok(usedMs < 1000, `it took ${usedMs} ms of CPU time`);
});

test("recording resumes after a full disk, and only the failed writes are missing", async () => {
  const { parts, files } = disk();
  const live = new LiveTable(() => {});
  const recording = new Recording(files, () => live.table);

  const step = (at: number) => {
    live.set(`pod/default/web-${at}`, pod("worker1", at));
    live.report({ type: "pod-ready", at, pod: `pod/default/web-${at}` });
    recording.add(live.take(at)!);
  };

  step(1);
  for (const [at, stream] of [parts.events, parts.frames].entries()) {
    const { append } = stream;
    stream.append = (start, text) => {
      append(start, text.slice(0, 9));
      throw new Error("ENOSPC");
    };
    assert.throws(() => step(at + 2), /ENOSPC/);
    stream.append = append;
  }
  step(4);

  const { events } = await recording.history(0, 9);
  assert.deepEqual(
    events.map(({ at }) => at),
    [1, 4],
  );
  assert.deepEqual(Object.keys((await recording.table(9)).entries), [
    "pod/default/web-1",
    "pod/default/web-2",
    "pod/default/web-3",
    "pod/default/web-4",
  ]);
});
