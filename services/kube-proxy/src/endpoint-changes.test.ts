import assert from "node:assert/strict";
import { test } from "node:test";
import { type EndpointSlice, LAST_CHANGE_TRIGGER_TIME } from "@flotilla/api";
import { EndpointChanges } from "./endpoint-changes.ts";

const slice = (name: string, triggeredMs: number, labels = {}): EndpointSlice => ({
  metadata: {
    namespace: "default",
    name,
    labels,
    annotations: { [LAST_CHANGE_TRIGGER_TIME]: new Date(triggeredMs).toISOString() },
  },
  addressType: "IPv4",
  endpoints: [],
});

test("a change is reported once, by the first applied sync that began after it", () => {
  const changes = new EndpointChanges(1000);
  changes.changed(slice("a", 2000));
  changes.beginSync(); // its rules are replaced before they are applied
  changes.changed(slice("b", 3000));
  const second = changes.beginSync();
  changes.changed(slice("c", 4000));
  const times = (applied: typeof second) => applied().map(({ triggeredMs }) => triggeredMs);
  assert.deepEqual(times(second), [2000, 3000]);
  assert.deepEqual(times(changes.beginSync()), [4000]);
  assert.deepEqual(times(changes.beginSync()), []);
});

test("old changes, repeated times, headless Services and deleted slices are ignored", () => {
  const changes = new EndpointChanges(1000);
  changes.changed(slice("old", 500));
  changes.changed(slice("same", 2000), slice("same", 2000));
  changes.changed(slice("headless", 2000, { "service.kubernetes.io/headless": "" }));
  changes.changed(slice("deleted", 2000));
  changes.deleted(slice("deleted", 2000));
  assert.deepEqual(changes.beginSync()(), []);
});
