import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { ReorderBuffer } from "./reorder-buffer.ts";

test("events that are reported late are still printed in chronological order", () => {
  const clock = new FakeClock();
  const printed: string[] = [];
  const lines = new ReorderBuffer(clock, (text) => printed.push(text));
  const startMs = clock.monotonic();
  clock.advance(300);
  lines.add("cp2 leads", startMs + 300);
  clock.advance(200);
  lines.add("cp1 was killed", startMs + 100);
  assert.deepEqual(printed, []);
  clock.advance(300);
  assert.deepEqual(printed, ["cp1 was killed", "cp2 leads"]);
  lines.add("works again", clock.monotonic());
  lines.flush();
  lines.flush();
  assert.equal(printed.at(-1), "works again");
  clock.advance(5000);
  assert.equal(printed.length, 3);
});
