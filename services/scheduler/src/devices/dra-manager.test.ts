import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, ResourceClaim, Stored } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { DraManager } from "./dra-manager.ts";
import type { Allocation } from "./usage.ts";

test("a claim is free for another node after its reservation is released", () => {
  const none = { list: () => [], get: () => undefined } as never;
  const dra = new DraManager(
    {
      client: {} as never,
      clock: new FakeClock(),
      random: seededRandom(1),
      recorder: () => ({}) as never,
    },
    { claims: none, classes: none, slices: none },
  );
  const claim = {
    metadata: { name: "gpu", namespace: "default", uid: "u", resourceVersion: "1" },
    spec: {},
  } as Stored<ResourceClaim>;
  const allocation: Allocation = { devices: { results: [] } };
  const reservation = dra.reserve({ metadata: { name: "a" } } as Pod, "w1", [
    { claim, allocation },
  ]);
  assert.equal(dra.findAllocation(claim), allocation);
  reservation.release();
  assert.equal(dra.findAllocation(claim), undefined);
});
