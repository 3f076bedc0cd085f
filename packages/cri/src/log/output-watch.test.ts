import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { sleep } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { OutputWatch } from "./output-watch.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-output-"));
  writeFileSync(join(dir, "stdout"), "");
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Copies output as the log pump does. Returns true if there was something new. */
function follow() {
  const seen = { polls: 0, text: "" };
  const output = new OutputWatch(systemClock, () => {
    seen.polls++;
    const text = readFileSync(join(dir, "stdout"), "utf8");
    const changed = text !== seen.text;
    seen.text = text;
    return changed;
  });
  output.add("c", dir);
  const until = (text: string) => eventually(`the output is ${text}`, () => seen.text === text);
  return { seen, output, until };
}

test("an idle container's output isn't polled until it writes again", async () => {
  const { seen, output, until } = follow();
  appendFileSync(join(dir, "stdout"), "a");
  await until("a");
  await eventually("an idle container is not polled", async () => {
    const { polls } = seen;
    await sleep(systemClock, 500);
    return seen.polls === polls;
  });
  appendFileSync(join(dir, "stdout"), "b");
  await until("ab");
  output.close();
});

test("the output of a removed container isn't read any more", async () => {
  const { seen, output, until } = follow();
  appendFileSync(join(dir, "stdout"), "a");
  await until("a");
  output.remove("c");
  const { polls } = seen;
  appendFileSync(join(dir, "stdout"), "b");
  await sleep(systemClock, 300);
  assert.equal(seen.polls, polls);
});
