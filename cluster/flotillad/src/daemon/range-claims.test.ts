// Requires: linux
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { type TestContext, test } from "node:test";
import { chooseNetwork, listAllRanges } from "@flotilla/cluster-spec";
import { RangeClaims } from "./range-claims.ts";

function chooseConcurrently(t: TestContext, options: Parameters<typeof chooseNetwork>[0]) {
  const scope = randomUUID();
  const choose = async () => {
    const claims = new RangeClaims(scope);
    t.after(() => claims.release());
    const { spec } = await claims.choose(async (avoid) => ({
      spec: { network: chooseNetwork(options, avoid) },
    }));
    return spec.network;
  };
  return Promise.all([choose(), choose(), choose()]);
}

for (const ipFamily of ["ipv4", "dual", "ipv6"] as const) {
  test(`clusters that are created at the same time get different CIDRs (${ipFamily})`, async (t) => {
    const ranges = (await chooseConcurrently(t, { ipFamily })).flatMap(listAllRanges);
    assert.deepEqual(ranges, [...new Set(ranges)]);
  });
}

test("a CIDR that the user has chosen is kept", async (t) => {
  for (const { podSubnet } of await chooseConcurrently(t, { podSubnet: "10.7.0.0/16" })) {
    assert.equal(podSubnet, "10.7.0.0/16");
  }
});
