import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { getExceptions } from "./client-addresses.ts";
import { HIDE_BRIDGE_NETFILTER } from "./testing/pod-network.ts";

test("connections are masqueraded if the endpoint's responses couldn't be routed back", () => {
  const bridge = { name: "cni0", range: "10.244.1.0/24", mac: "aa:bb:cc:dd:ee:ff" };
  assert.deepEqual(getExceptions(["10.244.0.0/16", "fd00:10:244::/56"], [bridge]), {
    IPv4: [
      'ip daddr != { 10.244.0.0/16 } oifname != "lo"',
      "ip saddr 250.244.1.0/24 ip daddr 10.244.1.0/24",
    ],
    IPv6: ['ip6 daddr != { fd00:10:244::/56 } oifname != "lo"'],
  });
  assert.deepEqual(getExceptions([], []), { IPv4: [], IPv6: [] });
});

const isRoot = process.getuid?.() === 0;
const UNSHARE = [...(isRoot ? [] : ["--user", "--map-root-user"]), "--net", "--mount"];
const SCRIPT_PATH = fileURLToPath(new URL("testing/client-addresses.ts", import.meta.url));

const skipReason =
  spawnSync("unshare", [...UNSHARE, "nft", "list", "tables"]).status === 0
    ? false
    : "may not create network namespaces, or has no nft";
const seesBridged =
  spawnSync("unshare", [...UNSHARE, "test", "-e", "/proc/sys/net/bridge/bridge-nf-call-iptables"])
    .status === 0;

for (const { how, prepare, skip } of [
  {
    how: "if the kernel sees bridged packets",
    prepare: "",
    skip: skipReason || (!seesBridged && "the module br_netfilter is missing"),
  },
  // Some kernels only let root rewrite the MAC addresses of packets.
  {
    how: "without br_netfilter",
    prepare: HIDE_BRIDGE_NETFILTER,
    skip: skipReason || (!isRoot && "needs root"),
  },
]) {
  test(`pods see the client IP, ${how}`, { skip }, async () => {
    const script = `${prepare}\nexec "$0" "$1"`;
    const { stdout } = await promisify(execFile)("unshare", [
      ...UNSHARE,
      "sh",
      "-euc",
      script,
      process.execPath,
      SCRIPT_PATH,
    ]);
    assert.deepEqual(JSON.parse(stdout), {
      pod: "10.244.1.5",
      podOfOutsider: "203.0.113.9",
      node: "10.244.1.5",
      otherNode: "10.9.9.1",
    });
  });
}
