import assert from "node:assert/strict";
import { test } from "node:test";
import { OutageDetector } from "./outage.ts";

function setup() {
  const reports: string[] = [];
  const writes = new OutageDetector(({ ok, at }) =>
    reports.push(`${at} ${ok ? "works" : "stands still"}`),
  );
  writes.begin(0).done(10);
  return { reports, writes };
}

test("an outage lasts from the first failed attempt to the next success", () => {
  const { reports, writes } = setup();
  const hanging = writes.begin(50);
  writes.begin(100).failed();
  writes.check(100);
  const next = writes.begin(150);
  writes.check(200);
  next.done(390);
  hanging.done(2000);
  writes.check(2000);
  assert.deepEqual(reports, ["100 stands still", "390 works"]);
});

test("a short outage is detected when the pending write completes", () => {
  const { reports, writes } = setup();
  writes.begin(50).done(290);
  assert.deepEqual(reports, ["50 stands still", "290 works"]);
});

test("a slow host, cluster startup and a pause in probing aren't outages", () => {
  const { reports, writes } = setup();
  for (let at = 50; at < 5000; at += 50) writes.begin(at).done(at + 80);
  writes.begin(5000).done(5150);
  writes.reset();
  writes.begin(6000).failed();
  writes.check(9000);
  assert.deepEqual(reports, []);
});
