import assert from "node:assert/strict";
import { test } from "node:test";
import { Standstill } from "./outage.ts";

function setup() {
  const reports: string[] = [];
  const writes = new Standstill((ok, at) => reports.push(`${at} ${ok ? "works" : "stands still"}`));
  writes.begin(0).done(10);
  return { reports, writes };
}

test("a standstill lasts from the first attempt in vain to the next success", () => {
  const { reports, writes } = setup();
  const hanging = writes.begin(50);
  writes.begin(100).failed();
  writes.look(100);
  const next = writes.begin(150);
  writes.look(200);
  next.done(390);
  hanging.done(2000);
  writes.look(2000);
  assert.deepEqual(reports, ["100 stands still", "390 works"]);
});

test("a short standstill is noticed when the write that waited has its answer", () => {
  const { reports, writes } = setup();
  writes.begin(50).done(290);
  assert.deepEqual(reports, ["50 stands still", "290 works"]);
});

test("a busy machine, a cluster that starts and a pause of the observation are no standstill", () => {
  const { reports, writes } = setup();
  for (let at = 50; at < 5000; at += 50) writes.begin(at).done(at + 80);
  writes.begin(5000).done(5150);
  writes.forget();
  writes.begin(6000).failed();
  writes.look(9000);
  assert.deepEqual(reports, []);
});
