import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, PODS, podOf } from "../testing/fixture.ts";
import { alwaysAdmit, alwaysDeny } from "./always.ts";

test("AlwaysAdmit admits every object, AlwaysDeny none", async () => {
  assert.equal(await admit(alwaysAdmit(), PODS, podOf({})), "");
  assert.match(await admit(alwaysDeny(), PODS, podOf({})), /admission control is denying all modifications/);
});
