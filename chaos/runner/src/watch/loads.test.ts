import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { countingWriter } from "./loads.ts";

const { signal } = new AbortController();

async function writer() {
  const api = new FakeApiClient(new FakeClock());
  const { attempt, finish } = await countingWriter("e", "writes", 0, api);
  /**
   * Sends a write that gets this response without being applied. Returns a function that applies it
   * later.
   */
  async function withheld(respond: () => Promise<unknown>): Promise<() => Promise<unknown>> {
    const { patch } = api;
    const sent: Parameters<typeof patch>[] = [];
    Object.assign(api, {
      patch: (...request: Parameters<typeof patch>) => sent.push(request) && respond(),
    });
    await attempt(signal).catch(() => {});
    Object.assign(api, { patch });
    return () => api.patch(...sent[0]!);
  }
  return { write: () => attempt(signal), withheld, finish };
}
const timeOut = () => Promise.reject(new Error("no response"));

test("a write that timed out and is applied after later ones isn't reported as lost writes", async () => {
  const { write, withheld, finish } = await writer();
  const applyLate = await withheld(timeOut);
  await write();
  await applyLate();
  assert.equal(await finish(), undefined);
});

test("an acknowledged write that isn't stored is reported, even if it came after a write that timed out", async () => {
  const { write, withheld, finish } = await writer();
  await withheld(timeOut);
  await write();
  await withheld(async () => {});
  assert.equal(await finish(), "chaos-e-writes-0 holds 2, and 3 was acknowledged");
});
