import assert from "node:assert/strict";
import { test } from "node:test";
import { Schedule } from "./starts.ts";

/**
 * Schedule, time zone, a time, and the next scheduled time after it. Daylight saving transitions
 * behave as in robfig/cron.
 */
const NEXT: [
  schedule: string,
  zone: string | undefined,
  after: string,
  next: string | undefined,
][] = [
  ["*/5 * * * *", undefined, "2026-01-01T00:04:59Z", "2026-01-01T00:05:00Z"],
  ["*/5 * * * *", undefined, "2026-01-01T00:05:00Z", "2026-01-01T00:10:00Z"],
  // The 13th or any Friday.
  ["0 0 13 * 5", undefined, "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"],
  ["0 0 13 * *", undefined, "2026-01-01T00:00:00Z", "2026-01-13T00:00:00Z"],
  ["0 0 */2 * 5", undefined, "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"],
  ["0 12 29 2 *", undefined, "2026-01-01T00:00:00Z", "2028-02-29T12:00:00Z"],
  ["0 0 30 2 *", undefined, "2026-01-01T00:00:00Z", undefined],
  ["@yearly", undefined, "2026-01-01T00:00:00Z", "2027-01-01T00:00:00Z"],
  ["@every 90s", undefined, "2026-01-01T00:00:00Z", "2026-01-01T00:01:30Z"],
  ["30 9 * * 1-5", "Europe/Berlin", "2026-07-03T08:00:00Z", "2026-07-06T07:30:00Z"],
  ["TZ=Asia/Kolkata 0 6 * * *", undefined, "2026-01-01T00:00:00Z", "2026-01-01T00:30:00Z"],
  // 02:30 does not exist on the 29th
  ["30 2 * * *", "Europe/Berlin", "2026-03-28T12:00:00Z", "2026-03-30T00:30:00Z"],
  // 02:30 occurs twice on the 25th of October
  ["30 2 * * *", "Europe/Berlin", "2026-10-24T12:00:00Z", "2026-10-25T00:30:00Z"],
  ["30 2 * * *", "Europe/Berlin", "2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"],
  ["0 * 5 * *", "America/Havana", "2026-03-04T12:00:00Z", "2026-03-05T05:00:00Z"],
  // midnight is skipped when daylight saving time begins
  ["0 * 8 * *", "America/Havana", "2026-03-07T12:00:00Z", "2026-03-08T05:00:00Z"],
];
for (const [text, zone, after, expected] of NEXT) {
  test(`${text} ${zone ?? ""} after ${after}`, () => {
    const nextMs = new Schedule(text, zone).nextMs(Date.parse(after));
    assert.equal(nextMs && new Date(nextMs).toISOString().replace(".000", ""), expected);
  });
}

const at = (text: string) => Date.parse(text);

test("the latest missed start is found, however many there are", () => {
  const latest = (text: string, after: string, now: string) =>
    new Schedule(text, undefined).latest(at(after), at(now));
  assert.deepEqual(latest("0 * * * *", "2026-01-01T00:30:00Z", "2026-01-01T00:59:00Z"), {
    tooMany: false,
  });
  assert.deepEqual(latest("0 * * * *", "2026-01-01T00:30:00Z", "2026-01-01T03:10:00Z"), {
    dueMs: at("2026-01-01T03:00:00Z"),
    tooMany: false,
  });
  assert.deepEqual(latest("* * * * *", "2016-01-01T00:00:00Z", "2026-01-01T03:10:10Z"), {
    dueMs: at("2026-01-01T03:10:00Z"),
    tooMany: true,
  });
  assert.deepEqual(latest("0 0 1 * *", "1980-01-01T00:00:00Z", "2026-01-31T00:00:00Z"), {
    dueMs: at("2026-01-01T00:00:00Z"),
    tooMany: true,
  });
  assert.deepEqual(latest("@every 7m", "2020-01-01T00:00:00Z", "2020-01-02T00:00:00Z"), {
    dueMs: at("2020-01-01T23:55:00Z"),
    tooMany: true,
  });
});

test("a scheduled time is written in the schedule's own time zone", () => {
  assert.equal(
    new Schedule("@daily", "Europe/Berlin").zone.rfc3339(at("2026-07-03T22:00:00Z")),
    "2026-07-04T00:00:00+02:00",
  );
  assert.equal(
    new Schedule("@daily", undefined).zone.rfc3339(at("2026-07-03T22:00:00Z")),
    "2026-07-03T22:00:00Z",
  );
});

test("a sixth field in front gives the seconds, if the caller allows it", () => {
  const next = (text: string, after: string) =>
    new Date(new Schedule(text, undefined, { seconds: true }).nextMs(at(after))!)
      .toISOString()
      .slice(11, 19);
  assert.equal(next("*/20 * * * * *", "2026-01-01T00:00:05Z"), "00:00:20");
  assert.equal(next("*/20 * * * * *", "2026-01-01T00:00:40Z"), "00:01:00");
  assert.equal(next("30 15 * * * *", "2026-01-01T00:15:30Z"), "01:15:30");
  assert.equal(next("15 * * * *", "2026-01-01T00:00:05Z"), "00:15:00");
  assert.throws(
    () => new Schedule("30 15 * * * *", undefined),
    /expected exactly 5 fields, found 6/,
  );
});
