import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { Ticker } from "./ticker.ts";

const TICK_MS = 50;

/** Returns a ticker whose timers are late by this much, and the clock that drives it. */
function ticking(lateMs: () => number) {
  const clock = new FakeClock();
  const setTimeout = clock.setTimeout.bind(clock);
  clock.setTimeout = (fn, delayMs) => setTimeout(fn, delayMs + lateMs());
  const ticker = new Ticker(clock, TICK_MS, 1);
  ticker.start({ leaderless: false }, () => {});
  return { clock, ticker };
}

test("a ticker notices a pause also after its timer has run, but only once", () => {
  let lateMs = 0;
  const { clock, ticker } = ticking(() => lateMs);
  clock.advance(10 * TICK_MS);
  assert.equal(ticker.wasLate(), false);
  lateMs = 3000;
  clock.advance(TICK_MS);
  lateMs = 0;
  clock.advance(3000 + TICK_MS);
  assert.equal(ticker.wasLate(), true);
  clock.advance(10 * TICK_MS);
  assert.equal(ticker.wasLate(), false);
});

// With read leases, a leader would count 17 ticks of 90 ms as 850 ms, while the others elect a new
// leader after a second.
test("a ticker notices that many timers are a little late", () => {
  const { clock, ticker } = ticking(() => 9);
  clock.advance(2 * (TICK_MS + 9));
  assert.equal(ticker.wasLate(), false);
  clock.advance(TICK_MS + 9);
  assert.equal(ticker.wasLate(), true);
});
