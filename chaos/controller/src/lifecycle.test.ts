import assert from "node:assert/strict";
import { test } from "node:test";
import type { Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import {
  buildChaosStatus,
  canRemoveFinalizer,
  desiredState,
  newRecord,
  recordAttempt,
} from "./lifecycle.ts";
import type { ChaosObject } from "./types.ts";

const CREATED_MS = Date.UTC(2026, 0, 1);
const object = (metadata: object = {}, spec: object = {}): Stored<ChaosObject> =>
  asStored({
    metadata: { name: "x", creationTimestamp: new Date(CREATED_MS).toISOString(), ...metadata },
    spec,
  } as ChaosObject);

test("a fault lasts for its duration, counted from its creation, or until it is deleted", () => {
  const minute = object({}, { duration: "1m" });
  assert.deepEqual(desiredState(minute, false, CREATED_MS + 59_000), {
    phase: "Run",
    endMs: CREATED_MS + 60_000,
  });
  assert.deepEqual(desiredState(minute, false, CREATED_MS + 60_000), {
    phase: "Stop",
    why: "over",
  });
  assert.deepEqual(desiredState(object(), false, CREATED_MS + 1e9), { phase: "Run" });
  assert.deepEqual(desiredState(object({ deletionTimestamp: "now" }), false, CREATED_MS), {
    phase: "Stop",
    why: "deleted",
  });
});

test("the annotation pauses a fault, unless it is instantaneous", () => {
  const paused = object({ annotations: { "experiment.chaos-mesh.org/pause": "true" } });
  assert.deepEqual(desiredState(paused, false, CREATED_MS), { phase: "Stop", why: "paused" });
  assert.deepEqual(desiredState(paused, true, CREATED_MS), { phase: "Run" });
});

test("the status records what was done to each target", () => {
  const injected = recordAttempt(newRecord("default/web"), "Apply", "paused", false, CREATED_MS);
  const failed = recordAttempt(newRecord("default/db"), "Apply", "no response", true, CREATED_MS);
  const conditions = (records: Parameters<typeof buildChaosStatus>[1]) =>
    buildChaosStatus({ phase: "Run" }, records)
      .conditions.filter(({ status }) => status === "True")
      .map(({ type }) => type);
  assert.deepEqual(conditions([injected]), ["Selected", "AllInjected"]);
  assert.deepEqual(conditions([injected, failed]), ["Selected"]);
  assert.deepEqual(conditions([recordAttempt(injected, "Recover", "resumed", false, CREATED_MS)]), [
    "Selected",
    "AllRecovered",
  ]);
  assert.deepEqual(conditions(undefined), []);
  assert.equal(recordAttempt(injected, "Recover", "resumed", false, CREATED_MS).recoveredCount, 1);
});

test("the finalizer is removed once the fault is healed, or when forced", () => {
  const status = buildChaosStatus({ phase: "Stop", why: "deleted" }, [
    recordAttempt(newRecord("a"), "Apply", "", false, CREATED_MS),
  ]);
  assert.equal(canRemoveFinalizer({ ...object(), status }, false), false);
  assert.equal(
    canRemoveFinalizer(
      {
        ...object({ annotations: { "chaos-mesh.chaos-mesh.org/cleanFinalizer": "forced" } }),
        status,
      },
      false,
    ),
    true,
  );
});
