import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, PODS } from "../testing/fixture.ts";
import { alwaysAdmit, alwaysDeny } from "./always.ts";

test("AlwaysAdmit admits every object, AlwaysDeny none", async () => {
  assert.equal(await admit(alwaysAdmit(), PODS, buildPod({})), "");
  assert.match(
    await admit(alwaysDeny(), PODS, buildPod({})),
    /admission control is denying all modifications/,
  );
});
