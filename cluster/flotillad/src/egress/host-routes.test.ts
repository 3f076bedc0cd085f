import assert from "node:assert/strict";
import { test } from "node:test";
import { getRanges } from "./host-routes.ts";

test("every route reserves its CIDR, except default routes, including those of VPNs", () => {
  const routes = [
    { dst: "default", dev: "eth0" },
    { dst: "0.0.0.0/1", dev: "tun0" },
    { dst: "128.0.0.0/1", dev: "tun0" },
    { dst: "10.0.0.0/8", dev: "tun0" },
    { dst: "192.168.1.7", dev: "eth0", type: "local" },
    { dst: "192.168.1.255", dev: "eth0", type: "broadcast" },
    { type: "unreachable", dst: "172.20.0.0/16" },
    { dst: "172.30.0.0/24", dev: "flt-0a1b2c3d" },
  ];
  assert.deepEqual(getRanges(routes, "flt-0a1b2c3d"), [
    "10.0.0.0/8",
    "192.168.1.7/32",
    "172.20.0.0/16",
  ]);
});
