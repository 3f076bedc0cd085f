import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseNetwork, type NetworkOptions } from "./choose-network.ts";
import { DEFAULT_NETWORK, listAllRanges, type Network } from "./network.ts";

const check = (name: string, options: NetworkOptions, taken: string[], want: Partial<Network>) =>
  test(name, () =>
    assert.deepEqual(chooseNetwork(options, taken), { ...DEFAULT_NETWORK, ...want }),
  );

check("the first cluster gets the default CIDRs", {}, ["192.168.1.0/24", "172.17.0.0/16"], {});
check("the second cluster gets the next ones", {}, listAllRanges(DEFAULT_NETWORK), {
  nodeSubnet: "172.30.1.0/24",
  serviceSubnet: "10.112.0.0/12",
  podSubnet: "10.245.0.0/16",
});
check("a VPN with all of 10.0.0.0/8 keeps it", {}, ["10.0.0.0/8", "172.17.0.0/16"], {
  serviceSubnet: "172.16.0.0/16",
  podSubnet: "172.18.0.0/16",
});
check(
  "the user's ranges stay, and the others avoid them",
  { podSubnet: "10.96.0.0/16" },
  ["10.96.0.0/16"],
  {
    podSubnet: "10.96.0.0/16",
    serviceSubnet: "10.112.0.0/12",
  },
);
check("where nothing is free, the default CIDRs are used", {}, ["0.0.0.0/0"], {});
check(
  "a dual-stack cluster gets IPv6 ranges with the digits of its IPv4 ranges",
  { ipFamily: "dual" },
  ["10.244.0.0/16"],
  {
    podSubnet: "10.245.0.0/16",
    ipv6: { podSubnet: "fd00:10:245::/56", serviceSubnet: "fd00:10:96::/112" },
  },
);
check(
  "a cluster with IPv6 only gets ranges of IPv6, and IPv4 between its nodes",
  { ipFamily: "ipv6" },
  [],
  {
    podSubnet: "fd00:10:244::/56",
    serviceSubnet: "fd00:10:96::/112",
  },
);
test("the CIDRs of IPv6 and dual-stack clusters don't overlap", () => {
  const ipv6 = chooseNetwork({ ipFamily: "ipv6" }, []);
  const dual = chooseNetwork({ ipFamily: "dual" }, listAllRanges(ipv6));
  assert.deepEqual([dual.podSubnet, dual.ipv6!.podSubnet], ["10.245.0.0/16", "fd00:10:245::/56"]);
  const third = chooseNetwork({ ipFamily: "ipv6" }, [
    ...listAllRanges(ipv6),
    ...listAllRanges(dual),
  ]);
  assert.deepEqual(third, {
    nodeSubnet: "172.30.2.0/24",
    serviceSubnet: "fd00:10:128::/112",
    podSubnet: "fd00:10:246::/56",
  });
});
