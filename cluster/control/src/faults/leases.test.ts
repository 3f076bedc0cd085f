import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import type { Fault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { HealedFaultError, NoSuchFaultError } from "../errors.ts";
import type { Effect, Injected } from "./injected.ts";
import { FaultLeases, type SavedFault } from "./leases.ts";

const FAULT: Fault = { kind: { $case: "process", value: { target: "worker1", state: 0 } } };

/** A target that counts its strikes. `heals` tells for each attempt to heal it whether it works. */
function target(heals: boolean[] = []) {
  const seen = { strikes: 0, healed: false };
  const injected: Injected = {
    async strike() {
      seen.strikes += 1;
    },
    effect: async () => ({ struck: seen.strikes, text: `${seen.strikes} strikes` }),
    async heal() {
      if (heals.shift() === false) throw new Error("the target does not answer");
      seen.healed = true;
    },
  };
  return { seen, injected };
}

function setup(injected: Injected, leftovers: readonly SavedFault[] = []) {
  const clock = new FakeClock();
  const disk: { faults: readonly SavedFault[] } = { faults: leftovers };
  const ports = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    prepare: async () => injected,
    settle: async (fault: Fault) => fault,
    save: (faults: readonly SavedFault[]) => {
      disk.faults = faults;
    },
  };
  const leases = new FaultLeases(ports, leftovers);
  return { clock, disk, leases };
}

test("a second fault of what only one can control is refused, and leaves the first alone", async () => {
  const { seen, injected } = target();
  const { disk, leases } = setup({ ...injected, exclusive: ["the disk of etcd@cp1"] });
  const { id } = await leases.inject(FAULT, "the first", 1000);
  await assert.rejects(leases.inject(FAULT, "the second", 1000), /the disk of etcd@cp1 already has the fault \w+ of the first/);
  assert.deepEqual([seen, disk.faults.length], [{ strikes: 1, healed: false }, 1]);
  await leases.heal([id]);
  await leases.inject(FAULT, "the second", 1000);
});

test("a fault is struck again while its lease is renewed, and ends when nobody renews it", async () => {
  const { seen, injected } = target();
  const { clock, disk, leases } = setup(injected);
  const { id } = await leases.inject(FAULT, "a test", 1000);
  assert.equal(disk.faults.length, 1);
  await clock.advanceAsync(900);
  await leases.renew([id], 1000);
  await clock.advanceAsync(900);
  assert.equal(seen.healed, false);
  assert.ok(seen.strikes > 5);
  await clock.advanceAsync(400);
  assert.equal(seen.healed, true);
  assert.deepEqual(disk.faults, []);
  await assert.rejects(leases.renew([id], 1000), NoSuchFaultError);
});

test("the owner of a fault learns that somebody has healed it, so that it doesn't inject it again", async () => {
  const { leases } = setup(target().injected);
  const { id } = await leases.inject(FAULT, "a test", 1000);
  await leases.heal([id]);
  await assert.rejects(leases.renew([id], 1000), HealedFaultError);
});

test("a fault that can't be healed stays in the list until it is", async () => {
  const { seen, injected } = target([false, false]);
  const { clock, disk, leases } = setup(injected);
  await leases.inject(FAULT, "a test", 60_000);
  assert.match((await leases.healAll()).problems.join(), /does not answer/);
  assert.equal((await leases.list()).length, 1);
  await clock.advanceAsync(1000);
  assert.equal(seen.healed, true);
  assert.deepEqual(disk.faults, []);
});

test("the next flotillad heals what the one before has left", async () => {
  const { seen, injected } = target();
  const { disk, leases } = setup(injected, [{ id: "abcde", fault: FAULT }]);
  await leases.healLeftovers();
  assert.equal(seen.healed, true);
  assert.equal(seen.strikes, 0);
  assert.deepEqual(disk.faults, []);
});

test("what an earlier flotillad has left stays on the disk and in the list until it is healed", async () => {
  const { seen, injected } = target([false, false, false]);
  const { clock, disk, leases } = setup(injected, [{ id: "abcde", fault: FAULT }]);
  // A fault that begins earlier must not erase the old one.
  const { id } = await leases.inject(FAULT, "a test", 60_000);
  assert.deepEqual(
    disk.faults.map((saved) => saved.id),
    ["abcde", id],
  );
  await leases.healLeftovers();
  assert.match((await leases.list())[0]!.effect, /earlier flotillad/);
  assert.match(leases.problems().join(), /^the fault abcde .*: the target does not answer$/);
  assert.equal(disk.faults.length, 2);
  await clock.advanceAsync(5000);
  assert.equal(seen.healed, true);
  assert.deepEqual(leases.problems(), []);
  assert.deepEqual(
    disk.faults.map((saved) => saved.id),
    [id],
  );
});

test("the lease doesn't run out while the owner waits for an answer, which may take long on a busy machine", async () => {
  const { seen, injected } = target();
  const answer = Promise.withResolvers<Effect>();
  const { clock, leases } = setup({ ...injected, effect: () => answer.promise });
  const injecting = leases.inject(FAULT, "a test", 1000);
  await clock.advanceAsync(10_000);
  assert.equal(seen.healed, false);
  answer.resolve({ struck: 1, text: "one strike" });
  await injecting;
  await clock.advanceAsync(900);
  assert.equal(seen.healed, false);
  await clock.advanceAsync(400);
  assert.equal(seen.healed, true);
});
