import assert from "node:assert/strict";
import { test } from "node:test";
import { initialState, type ProbeKind, step } from "./thresholds.ts";

/** Feeds results ("+" and "-") to a probe, and checks its thresholded result after each one. */
const check = (
  kind: ProbeKind,
  spec: { failureThreshold?: number; successThreshold?: number },
  results: string,
  expected: string,
) =>
  test(`${kind} ${JSON.stringify(spec)}: ${results}`, () => {
    let state = initialState(kind);
    let shown = "";
    for (const result of results) {
      state = step(state, result === "+", spec);
      shown += state.result === undefined ? "?" : state.result ? "+" : "-";
    }
    assert.equal(shown, expected);
  });

check("readiness", {}, "+---+", "+++-+");
check("readiness", { successThreshold: 2 }, "++-+++", "-+++++");
check("readiness", {}, "---", "---");
check("liveness", {}, "--+---", "+++++-");
check("liveness", { failureThreshold: 1 }, "-", "-");
check("startup", { failureThreshold: 2 }, "-+", "?+");
check("startup", { failureThreshold: 2 }, "--", "?-");
