import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import type { Fault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { HealedFaultError, NoSuchFaultError } from "../errors.ts";
import type { Effect, InjectedFault } from "./injected.ts";
import { FaultLeases, type SavedFault } from "./leases.ts";

const FAULT: Fault = { kind: { $case: "process", value: { target: "worker1", state: 0 } } };

/**
 * A fake target that counts how often the fault is applied. `heals` is the outcome of each heal
 * attempt.
 */
function target(heals: boolean[] = []) {
  const seen = { applied: 0, healed: false };
  const injected: InjectedFault = {
    async apply() {
      seen.applied += 1;
    },
    effect: async () => ({ hits: seen.applied, text: `${seen.applied} applied` }),
    async heal() {
      if (heals.shift() === false) throw new Error("the target is unreachable");
      seen.healed = true;
    },
  };
  return { seen, injected };
}

function setup(injected: InjectedFault, orphans: readonly SavedFault[] = []) {
  const clock = new FakeClock();
  const disk: { faults: readonly SavedFault[] } = { faults: orphans };
  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    prepare: async () => injected,
    pinTarget: async (fault: Fault) => fault,
    save: (faults: readonly SavedFault[]) => {
      disk.faults = faults;
    },
  };
  const leases = new FaultLeases(deps, orphans);
  return { clock, deps, disk, leases };
}

test("a second fault on an exclusive resource is rejected and doesn't affect the first", async () => {
  const { seen, injected } = target();
  const { disk, leases } = setup({ ...injected, exclusive: ["the disk of etcd@cp1"] });
  const { id } = await leases.inject(FAULT, "the first", 1000);
  await assert.rejects(
    leases.inject(FAULT, "the second", 1000),
    /the disk of etcd@cp1 already has the fault \w+ of the first/,
  );
  assert.deepEqual([seen, disk.faults.length], [{ applied: 1, healed: false }, 1]);
  await leases.heal([id]);
  await leases.inject(FAULT, "the second", 1000);
});

test("a fault is reapplied while its lease is renewed, and healed when the lease expires", async () => {
  const { seen, injected } = target();
  const { clock, disk, leases } = setup(injected);
  const { id } = await leases.inject(FAULT, "a test", 1000);
  assert.equal(disk.faults.length, 1);
  await clock.advanceAsync(900);
  await leases.renew([id], 1000);
  await clock.advanceAsync(900);
  assert.equal(seen.healed, false);
  assert.ok(seen.applied > 5);
  await clock.advanceAsync(400);
  assert.equal(seen.healed, true);
  assert.deepEqual(disk.faults, []);
  await assert.rejects(leases.renew([id], 1000), NoSuchFaultError);
});

test("renewing a healed fault fails with HealedFaultError, so that its owner doesn't reinject it", async () => {
  const { leases } = setup(target().injected);
  const { id } = await leases.inject(FAULT, "a test", 1000);
  await leases.heal([id]);
  await assert.rejects(leases.renew([id], 1000), HealedFaultError);
});

test("a fault that can't be healed stays in the list until it is", async () => {
  const { seen, injected } = target([false, false]);
  const { clock, disk, leases } = setup(injected);
  await leases.inject(FAULT, "a test", 60_000);
  assert.match((await leases.healAll()).problems.join(), /is unreachable/);
  assert.equal((await leases.list()).length, 1);
  await clock.advanceAsync(1000);
  assert.equal(seen.healed, true);
  assert.deepEqual(disk.faults, []);
});

test("a new flotillad heals the faults orphaned by the previous one", async () => {
  const { seen, injected } = target();
  const { disk, leases } = setup(injected, [{ id: "abcde", fault: FAULT }]);
  await leases.healOrphans();
  assert.equal(seen.healed, true);
  assert.equal(seen.applied, 0);
  assert.deepEqual(disk.faults, []);
});

test("an orphaned fault stays on disk and in the list until it is healed", async () => {
  const { seen, injected } = target([false, false, false]);
  const { clock, disk, leases } = setup(injected, [{ id: "abcde", fault: FAULT }]);
  // Saving a new fault must not erase the orphaned one.
  const { id } = await leases.inject(FAULT, "a test", 60_000);
  assert.deepEqual(
    disk.faults.map((saved) => saved.id),
    ["abcde", id],
  );
  await leases.healOrphans();
  assert.match((await leases.list())[0]!.effect, /earlier flotillad/);
  assert.match(leases.problems().join(), /^the fault abcde .*: the target is unreachable$/);
  assert.equal(disk.faults.length, 2);
  await clock.advanceAsync(5000);
  assert.equal(seen.healed, true);
  assert.deepEqual(leases.problems(), []);
  assert.deepEqual(
    disk.faults.map((saved) => saved.id),
    [id],
  );
});

test("the lease doesn't expire while a request from the owner is in flight", async () => {
  const { seen, injected } = target();
  const effect = Promise.withResolvers<Effect>();
  const { clock, leases } = setup({ ...injected, effect: () => effect.promise });
  const injecting = leases.inject(FAULT, "a test", 1000);
  await clock.advanceAsync(10_000);
  assert.equal(seen.healed, false);
  effect.resolve({ hits: 1, text: "applied once" });
  await injecting;
  await clock.advanceAsync(900);
  assert.equal(seen.healed, false);
  await clock.advanceAsync(400);
  assert.equal(seen.healed, true);
});

test("faults may share a resource, but not with one that needs it for itself", async () => {
  const { injected } = target();
  const { deps, leases } = setup(injected);
  const inject = (resources: Pick<InjectedFault, "exclusive" | "shared">) => {
    deps.prepare = async () => ({ ...injected, ...resources });
    return leases.inject(FAULT, "a test", 1000);
  };

  const sharing = [await inject({ shared: ["etcd"] }), await inject({ shared: ["etcd"] })];
  await assert.rejects(inject({ exclusive: ["etcd"] }), /etcd already has the fault/);
  await leases.heal(sharing.map(({ id }) => id));
  await inject({ exclusive: ["etcd"] });
  await assert.rejects(inject({ shared: ["etcd"] }), /etcd already has the fault/);
});
