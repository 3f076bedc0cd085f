import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ALLOWED,
  DESCRIPTIONS,
} from "../../../services/apiserver/src/integration/differential/allowed.ts";
import { Summary } from "./summary.ts";

test("responses that differ only in upstream's descriptions are counted separately", () => {
  const summary = new Summary();
  const other = ALLOWED.find(({ name }) => name !== DESCRIPTIONS)!.name;
  for (const allowed of [[], [], [], [DESCRIPTIONS], [DESCRIPTIONS, other]]) {
    summary.add({ kind: undefined, allowed });
  }
  summary.add({ kind: "other words", allowed: [DESCRIPTIONS] });
  const { lines } = summary;
  const counted = Object.fromEntries(
    lines
      .slice(1, -1)
      .map((line) => line.trim().split(/ {2,}/))
      .map(([count, , name]) => [name, count]),
  );
  assert.equal(lines[0], "6 responses:");
  assert.equal(counted["identical"], "3");
  assert.equal(counted[`only ${DESCRIPTIONS} differ (allowed)`], "1");
  assert.equal(counted[`only ${other} differ (allowed)`], "1");
  assert.equal(counted["other words"], "1");
  assert.match(lines.at(-1)!, /60\.00 % of 5 responses/);
});
