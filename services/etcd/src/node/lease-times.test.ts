import assert from "node:assert/strict";
import { test } from "node:test";
import { Lessor } from "@flotilla/mvcc/lessor.ts";
import { FakeClock } from "@flotilla/testing";
import { LeaseExpiry, renewLease } from "./lease-times.ts";
import type { Replica } from "./replica.ts";

/** A clock whose process can be paused: time advances, but no timer fires. */
class PausingClock extends FakeClock {
  private pausedMs = 0;

  pause(durationMs: number): void {
    this.pausedMs += durationMs;
  }

  override monotonic(): number {
    return super.monotonic() + this.pausedMs;
  }
}

/**
 * Returns a leader that holds lease "1" of 3 seconds. `proposed` collects the outcomes of its
 * proposals.
 */
function leader() {
  const clock = new PausingClock();
  const lessor = new Lessor();
  lessor.promote(0, 0);
  lessor.grant("1", 3, 0);
  const proposed: ((result: Error) => void)[] = [];
  const replica = {
    stateMachine: { lessor },
    confirmLeader: async () => {},
    proposeAsLeader: (_kind: string, _payload: Buffer, done: (result: Error) => void) =>
      void proposed.push(done),
  } as unknown as Replica;
  const expiry = new LeaseExpiry(replica, 0);
  clock.setInterval(() => expiry.check(clock.monotonic()), 200);
  return {
    clock,
    lessor,
    proposed,
    renew: async () => (await renewLease(replica, "1", clock)).ttlSeconds,
  };
}

test("a lease whose revocation was proposed can't be renewed, unless the proposal fails", async () => {
  const { clock, proposed, renew } = leader();
  clock.advance(2500);
  assert.equal(await renew(), 3);
  clock.advance(2500);
  assert.equal(proposed.length, 0);
  clock.advance(1000);
  assert.equal(proposed.length, 1);
  assert.equal(await renew(), -1);
  proposed[0]!(new Error("not leader"));
  assert.equal(await renew(), 3);
});

test("leases are extended by the time for which the leader's process was paused", async () => {
  const { clock, proposed } = leader();
  clock.advance(1000);
  clock.pause(10_000);
  clock.advance(1500);
  assert.equal(proposed.length, 0, "the client has half a second left to renew it");
  clock.advance(1500);
  assert.equal(proposed.length, 1);
});
