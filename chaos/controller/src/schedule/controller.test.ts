import assert from "node:assert/strict";
import { test } from "node:test";
import { Events } from "@flotilla/api";
import { parseDuration, seededRandom, silentLogger } from "@flotilla/base";
import type { Control, RequestDeps } from "@flotilla/chaos-runner";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { CHAOS_TYPES, Schedules } from "../types.ts";
import { ScheduleController } from "./controller.ts";

const NAMESPACE = "default";
const PodChaos = CHAOS_TYPES.get("PodChaos")!;

/**
 * The fake API server takes the status of custom resources only as a subresource. Those of
 * Schedules and faults have none.
 */
class Api extends FakeApiClient {
  override patch: FakeApiClient["patch"] = (type, name, patch, options) =>
    super.patch(type, name, patch, {
      ...options,
      ...("status" in (patch.body as object) ? { subresource: "status" } : {}),
    });
}

/** A Schedule that is created at midnight. Its faults last ten seconds. */
async function setUp(spec: object) {
  const clock = new FakeClock(Date.UTC(2026, 0, 1));
  const api = new Api(clock);
  const podChaos = { action: "pod-failure", mode: "one", selector: {}, duration: "10s" };
  const metadata = { name: "often", namespace: NAMESPACE };
  await api.create(Schedules, {
    metadata,
    spec: {
      type: "PodChaos",
      concurrencyPolicy: "Forbid",
      historyLimit: 100,
      podChaos,
      ...spec,
    } as never,
  });

  const abortController = new AbortController();
  const started: string[] = [];
  const recordStarts = () => {
    for (const { metadata } of api.all(PodChaos)) {
      const time = metadata.creationTimestamp!.slice(11, 19);
      if (!started.includes(time)) started.push(time);
    }
  };

  return {
    api,
    started,
    /** Starts the controller, as after downtime. */
    run() {
      const deps = {
        clock,
        random: seededRandom(1),
        log: silentLogger,
        api,
        control: {} as Control,
        requests: {} as RequestDeps,
      };
      const informers = createInformerFactory({ client: api, ...deps });
      const events = createEventRecorder(
        { client: api, clock, log: silentLogger },
        { component: "test" },
      );
      new ScheduleController({ ...deps, informers, events }).start(abortController.signal);
      informers.start(abortController.signal);
    },
    /** Advances time, and marks expired faults as finished, as their controller would. */
    async advance(minutes: number) {
      for (let seconds = 0; seconds < minutes * 60; seconds++) {
        await clock.advanceAsync(1000);
        recordStarts();
        for (const fault of api.all(PodChaos)) {
          const ageMs = clock.now() - Date.parse(fault.metadata.creationTimestamp!);
          if (fault.status) continue;
          if (ageMs < parseDuration(fault.spec.duration!)!) continue;
          const status = {
            experiment: { desiredPhase: "Stop", containerRecords: [] },
            conditions: [{ type: "AllRecovered", status: "True" }],
          };
          await api.patch(
            PodChaos,
            fault.metadata.name!,
            { type: "merge", body: { status } },
            { namespace: NAMESPACE },
          );
        }
      }
    },
    events: () => api.all(Events).map(({ reason, message }) => `${reason}: ${message}`),
    end: () => abortController.abort(),
  };
}

test("a run that misses startingDeadlineSeconds is skipped with an event, and the next one is on time", async () => {
  const { run, advance, started, events, end } = await setUp({
    schedule: "0 * * * *",
    startingDeadlineSeconds: 120,
  });
  await advance(65);
  run();
  await advance(1);
  assert.deepEqual(started, []);
  assert.deepEqual(events(), [
    "MissSchedule: the start of 2026-01-01T01:00:00Z is skipped, because it would be late by more than 120 s, the startingDeadlineSeconds",
  ]);
  await advance(60);
  assert.deepEqual(started, ["02:00:00"]);
  end();
});

test("a run within its starting deadline starts immediately", async () => {
  const { run, advance, started, events, end } = await setUp({
    schedule: "0 * * * *",
    startingDeadlineSeconds: 120,
  });
  await advance(61);
  run();
  await advance(1);
  assert.deepEqual(started, ["01:01:00"]);
  assert.match(events().join(), /^Spawned: [^,]*$/);
  end();
});

test("runs at a fixed interval are on time, despite other updates to the Schedule", async () => {
  const { run, advance, started, events, end } = await setUp({
    schedule: "@every 5m",
    startingDeadlineSeconds: 10,
  });
  run();
  await advance(21);
  assert.deepEqual(started, ["00:05:00", "00:10:00", "00:15:00", "00:20:00"]);
  assert.deepEqual(
    events().filter((text) => !text.startsWith("Spawned")),
    [],
  );
  end();
});

test("a run that waits for the previous fault is skipped after its starting deadline", async () => {
  const podChaos = { action: "pod-failure", mode: "one", selector: {}, duration: "90s" };
  const { run, advance, started, events, end } = await setUp({
    schedule: "* * * * *",
    startingDeadlineSeconds: 10,
    podChaos,
  });
  run();
  await advance(5);
  assert.deepEqual(started, ["00:01:00", "00:03:00", "00:05:00"]);
  assert.match(
    events().join(),
    /Forbid: often-\w+ is still running.*MissSchedule: the start of 2026-01-01T00:02:00Z is skipped/,
  );
  end();
});

test("runs past their starting deadline don't trigger the clock skew warning", async () => {
  const { run, advance, events, end } = await setUp({
    schedule: "* * * * *",
    startingDeadlineSeconds: 90,
  });
  await advance(200);
  run();
  await advance(1);
  assert.doesNotMatch(events().join(), /more than 100/);
  end();
});
