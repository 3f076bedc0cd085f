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
  assert.deepEqual(desiredState(minute, CREATED_MS + 59_000, { isInstant: false }), {
    phase: "Run",
    endMs: CREATED_MS + 60_000,
  });
  assert.deepEqual(desiredState(minute, CREATED_MS + 60_000, { isInstant: false }), {
    phase: "Stop",
    why: "over",
  });
  assert.deepEqual(desiredState(object(), CREATED_MS + 1e9, { isInstant: false }), {
    phase: "Run",
  });
  assert.deepEqual(
    desiredState(object({ deletionTimestamp: "now" }), CREATED_MS, { isInstant: false }),
    {
      phase: "Stop",
      why: "deleted",
    },
  );
});

test("the annotation pauses a fault, unless it is instantaneous", () => {
  const paused = object({ annotations: { "experiment.chaos-mesh.org/pause": "true" } });
  assert.deepEqual(desiredState(paused, CREATED_MS, { isInstant: false }), {
    phase: "Stop",
    why: "paused",
  });
  assert.deepEqual(desiredState(paused, CREATED_MS, { isInstant: true }), { phase: "Run" });
});

test("the status records what was done to each target", () => {
  const injected = recordAttempt(newRecord("default/web"), "Apply", "paused", CREATED_MS, {
    failed: false,
  });
  const failed = recordAttempt(newRecord("default/db"), "Apply", "no response", CREATED_MS, {
    failed: true,
  });
  const conditions = (records: Parameters<typeof buildChaosStatus>[1]) =>
    buildChaosStatus({ phase: "Run" }, records)
      .conditions.filter(({ status }) => status === "True")
      .map(({ type }) => type);
  assert.deepEqual(conditions([injected]), ["Selected", "AllInjected"]);
  assert.deepEqual(conditions([injected, failed]), ["Selected"]);
  assert.deepEqual(
    conditions([recordAttempt(injected, "Recover", "resumed", CREATED_MS, { failed: false })]),
    ["Selected", "AllRecovered"],
  );
  assert.deepEqual(conditions(undefined), []);
  assert.equal(
    recordAttempt(injected, "Recover", "resumed", CREATED_MS, { failed: false }).recoveredCount,
    1,
  );
});

test("the finalizer is removed once the fault is healed, or when forced", () => {
  const status = buildChaosStatus({ phase: "Stop", why: "deleted" }, [
    recordAttempt(newRecord("a"), "Apply", "", CREATED_MS, { failed: false }),
  ]);
  assert.equal(canRemoveFinalizer({ ...object(), status }, { isInstant: false }), false);
  assert.equal(
    canRemoveFinalizer(
      {
        ...object({ annotations: { "chaos-mesh.chaos-mesh.org/cleanFinalizer": "forced" } }),
        status,
      },
      { isInstant: false },
    ),
    true,
  );
});
