import assert from "node:assert/strict";
import { test } from "node:test";
import { Nodes } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { cordonFault } from "./cordon.ts";

test("a node is uncordoned, also by the next flotillad, unless the user had cordoned it", async () => {
  for (const wasCordoned of [false, true]) {
    const api = new FakeApiClient(new FakeClock());
    api.seed(Nodes, { metadata: { name: "worker1" }, spec: { unschedulable: wasCordoned } });
    const isCordoned = () => api.all(Nodes)[0]?.spec?.unschedulable === true;

    await cordonFault(() => api, "7", "worker1").apply();
    assert.ok(isCordoned());

    await cordonFault(() => api, "7", "worker1").heal();
    assert.equal(isCordoned(), wasCordoned);
  }
});
