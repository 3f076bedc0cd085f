import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { bearerToken } from "../credentials.ts";
import { RenewedToken } from "./renewed-token.ts";

const HOUR_MS = 3_600_000;

/** A clock whose wall time can jump while its monotonic time is paused, as when a laptop sleeps. */
class JumpingClock extends FakeClock {
  jumpedMs = 0;

  override now(): number {
    return super.now() + this.jumpedMs;
  }
}

function tokenOfOneHour() {
  const clock = new JumpingClock();
  const server = { issued: 0, down: false };
  const token = new RenewedToken(clock, async () => {
    if (server.down) throw new Error("no API server responds");
    const expirationTimestamp = new Date(clock.now() + HOUR_MS).toISOString();
    return { metadata: {}, status: { token: `token-${++server.issued}`, expirationTimestamp } };
  });
  return { clock, server, token };
}

test("a token that expired while the host slept is renewed, and never used again", async () => {
  const { clock, server, token } = tokenOfOneHour();
  assert.equal(await token.current(), "token-1");
  clock.jumpedMs = 8 * HOUR_MS;
  server.down = true;
  await assert.rejects(async () => token.current(), /no API server responds/);
  server.down = false;
  assert.equal(await token.current(), "token-2");
});

test("a token is renewed in time although the wall clock was set back", async () => {
  const { clock, token } = tokenOfOneHour();
  await token.current();
  clock.jumpedMs = -8 * HOUR_MS;
  clock.advance(0.9 * HOUR_MS);
  assert.equal(await token.current(), "token-2");
});

test("a token file is read again after the host has slept", () => {
  const clock = new JumpingClock();
  let reads = 0;
  const current = bearerToken(
    { kind: "tokenFile", path: "token" },
    { clock, readFile: () => `token-${++reads}` },
  );
  assert.deepEqual([current(), current()], ["token-1", "token-1"]);
  clock.jumpedMs = 8 * HOUR_MS;
  assert.equal(current(), "token-2");
});
