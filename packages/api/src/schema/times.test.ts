import assert from "node:assert/strict";
import { test } from "node:test";
import { canonicalTime } from "./times.ts";

const SECONDS = "2006-01-02T15:04:05Z07:00";
const MICRO = "2006-01-02T15:04:05.000000Z07:00";

/** A timestamp as sent, and either the stored form or the end of the error message. */
const TIMES: [text: string, plain: string | undefined, micro: string | undefined][] = [
  ["2026-01-02T03:04:05Z", "2026-01-02T03:04:05Z", `as "${MICRO}": cannot parse "Z" as ".000000"`],
  [
    "2026-01-02T03:04:05.678Z",
    "2026-01-02T03:04:05Z",
    `as "${MICRO}": cannot parse ".678Z" as ".000000"`,
  ],
  ["2026-01-02T03:04:05.678901Z", "2026-01-02T03:04:05Z", "2026-01-02T03:04:05.678901Z"],
  [
    "2026-01-02T03:04:05.678901234Z",
    "2026-01-02T03:04:05Z",
    `as "${MICRO}": cannot parse "234Z" as "Z07:00"`,
  ],
  ["2026-01-01T00:30:00.000001+01:00", "2025-12-31T23:30:00Z", "2025-12-31T23:30:00.000001Z"],
  ["2024-02-29T00:00:00.000000Z", "2024-02-29T00:00:00Z", "2024-02-29T00:00:00.000000Z"],
  ["2023-02-29T00:00:00.000000Z", ": day out of range", ": day out of range"],
  ["2026-13-01T00:00:00.000000Z", ": month out of range", ": month out of range"],
  [
    "2026-01-02",
    `as "${SECONDS}": cannot parse "" as "T"`,
    `as "${MICRO}": cannot parse "" as "T"`,
  ],
  [
    "now",
    `as "${SECONDS}": cannot parse "now" as "2006"`,
    `as "${MICRO}": cannot parse "now" as "2006"`,
  ],
  ["2026-01-02T03:04:05.678901Zx", ': extra text: "x"', ': extra text: "x"'],
  ["0001-01-01T00:00:00.000000Z", undefined, undefined],
];
for (const [text, plain, micro] of TIMES) {
  test(`time ${text}`, () => {
    for (const [expected, isMicro] of [[plain, false] as const, [micro, true] as const]) {
      if (expected === undefined || /^\d/.test(expected)) {
        assert.equal(canonicalTime(text, isMicro), expected);
      } else {
        assert.throws(() => canonicalTime(text, isMicro), {
          message: `parsing time ${JSON.stringify(text)}${expected.startsWith(":") ? "" : " "}${expected}`,
        });
      }
    }
  });
}

test("errors escape non-ASCII bytes as Go does", () => {
  assert.throws(() => canonicalTime('é"', false), {
    message: /^parsing time "\\xc3\\xa9\\"" as .*: cannot parse "\\xc3\\xa9\\"" as "2006"$/,
  });
});
