import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorker } from "./worker.ts";

const SOURCE = `
  let calls = 0;
  export async function run(mode) {
    if (mode === "throw") throw new Error("thrown", { cause: "details" });
    if (mode === "leak") Promise.reject(new Error("unhandled"));
    return ++calls;
  }`;
const start = () =>
  inWorker<(mode?: string) => Promise<number>>(
    `data:text/javascript,${encodeURIComponent(SOURCE)}`,
    "run",
  );

test("calls share one thread, and their errors keep message and cause", async () => {
  const run = start();
  assert.equal(await run(), 1);
  await assert.rejects(run("throw"), { message: "thrown", cause: "details" });
  assert.equal(await run(), 2);
});

test("an unhandled rejection in the thread fails the call that caused it, and the next call gets a new thread", async () => {
  const run = start();
  await assert.rejects(run("leak"), /unhandled/);
  assert.equal(await run(), 1);
});
