import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@flotilla/recording";
import { EventLog } from "./event-log.ts";

const created = (at: number): ClusterEvent => ({
  type: "pod-created",
  at,
  pod: `pod/default/p${at}`,
});

test("events are sorted by time, regardless of arrival order", () => {
  const log = new EventLog();
  log.add([created(10), created(20)]);
  log.add([created(5), created(7)]);
  log.add([created(30), created(25)]);
  assert.deepEqual(
    log.all.map(({ at }) => at),
    [5, 7, 10, 20, 25, 30],
  );
  assert.deepEqual(
    log.between(7, 25).map(({ at }) => at),
    [7, 10, 20],
  );
});

test("a full log evicts the oldest events", () => {
  const log = new EventLog();
  log.add(Array.from({ length: 60_010 }, (_, at) => created(at)));
  assert.equal(log.all.length, 60_000);
  assert.equal(log.all[0]!.at, 10);
});
