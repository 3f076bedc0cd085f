import assert from "node:assert/strict";
import { test } from "node:test";
import { SharedPulls } from "./shared-pulls.ts";

test("pods share a pull, which is canceled when no pod waits for it anymore", async () => {
  const pulls = new SharedPulls<string>();
  const signals: AbortSignal[] = [];
  const start = (signal: AbortSignal) => {
    signals.push(signal);
    return new Promise<string>((_, reject) => signal.addEventListener("abort", reject));
  };
  const one = new AbortController();
  const two = new AbortController();
  const waits = [one, two].map(({ signal }) => pulls.join("web:1", signal, start));
  one.abort();
  await assert.rejects(waits[0]!);
  assert.deepEqual(
    signals.map(({ aborted }) => aborted),
    [false],
    "the other pod still needs the image",
  );
  two.abort();
  await assert.rejects(waits[1]!);
  assert.equal(signals[0]!.aborted, true);
  assert.equal(
    await pulls.join("web:1", new AbortController().signal, async () => "pulled again"),
    "pulled again",
  );
});
