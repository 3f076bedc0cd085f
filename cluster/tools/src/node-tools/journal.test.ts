import assert from "node:assert/strict";
import { test } from "node:test";
import { parseLog } from "./journal.ts";

test("the lines of upstream's kubelet have the time of their header, also across New Year", () => {
  const log =
    "E1231 23:59:58.250000 7 run.go:72] failed\nI0101 00:00:03.000000 9 server.go:5] up\n";
  const entries = parseLog("kubelet", log, Date.parse("2027-01-01T08:00:00"));

  assert.deepEqual(
    entries.map(({ timeMs }) => timeMs),
    ["2026-12-31T23:59:58.250", "2027-01-01T00:00:03"].map(Date.parse),
  );
});
