import assert from "node:assert/strict";
import { test } from "node:test";
import type { ApiClient } from "@flotilla/client";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { AnyCluster, Sources } from "../collector.ts";
import { writeProbe } from "./write-probe.ts";

const DOWN_MS = 60_000;

test("during a write outage, probes back off, never overlap on one object, and measure its duration to within 10%", async () => {
  const clock = new FakeClock();
  const reports: { ok: boolean; at: number }[] = [];
  const waiting = new Set<string>();
  let isDown = false;
  let written = 0;

  const patch = async (
    _kind: unknown,
    name: string,
    _patch: unknown,
    { signal }: { signal: AbortSignal },
  ) => {
    written++;
    assert.ok(!waiting.has(name), `a second write to ${name}`);
    waiting.add(name);
    if (isDown) {
      await new Promise((_, reject) =>
        signal.addEventListener("abort", () => reject(signal.reason)),
      );
    }
  };

  const deleted: string[] = [];
  const remove = async (_kind: unknown, name: string) => void deleted.push(name);
  const client = {
    patch: (...args: Parameters<typeof patch>) =>
      patch(...args).finally(() => waiting.delete(args[1])),
    delete: remove,
  };
  const sources = {
    clock,
    live: { report: (event: { ok: boolean; at: number }) => reports.push(event) },
    isWatched: () => true,
    isDisrupted: () => true,
  } as unknown as Sources;
  const probe = writeProbe(sources);

  const poll = async (forMs: number) => {
    for (let passed = 0; passed < forMs; passed += probe.watchedMs) {
      await probe.poll({ apiClient: () => client as unknown as ApiClient } as AnyCluster);
      await clock.advanceAsync(probe.watchedMs);
    }
  };

  await poll(1000);
  assert.deepEqual([written, reports.length], [20, 0]);

  isDown = true;
  written = 0;
  await poll(DOWN_MS);
  assert.ok(written < 70, `${written} writes were tried`);

  isDown = false;
  await poll(DOWN_MS / 5);
  assert.deepEqual(
    reports.map(({ ok }) => ok),
    [false, true],
  );
  const measuredMs = reports[1]!.at - reports[0]!.at;
  assert.ok(
    measuredMs >= DOWN_MS && measuredMs <= DOWN_MS * 1.1 + 2 * probe.watchedMs,
    `${measuredMs} ms were measured`,
  );

  probe.suspend!();
  assert.equal(new Set(deleted).size, deleted.length);
  assert.ok(deleted.length > 1);
});

test("the end of an outage is recorded even if the dashboard is closed", async () => {
  const clock = new FakeClock();
  const state = { watched: true, works: true, writes: 0 };
  const reports: boolean[] = [];
  const sources = {
    clock,
    live: { report: ({ ok }: { ok: boolean }) => reports.push(ok) },
    isWatched: () => state.watched,
    isDisrupted: () => false,
  } as unknown as Sources;
  const client = {
    patch: async () => {
      state.writes++;
      if (!state.works) throw new Error("no leader");
    },
    delete: async () => {},
  };
  const cluster = { apiClient: () => client } as unknown as AnyCluster;
  const probe = writeProbe(sources);
  const poll = async () => {
    await probe.poll(cluster);
    await clock.advanceAsync(1000);
  };

  await poll();
  state.works = false;
  for (let i = 0; i < 3; i++) await poll();
  assert.deepEqual(reports, [false]);
  state.watched = false;
  await poll();
  state.works = true;
  await poll();
  assert.deepEqual(reports, [false, true]);

  const { writes } = state;
  await poll();
  assert.equal(state.writes, writes, "it keeps writing although the dashboard is closed");
});
