import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** Root needs no user namespace, which some hosts forbid. */
const UNSHARE = process.getuid?.() === 0 ? ["--net"] : ["--user", "--map-root-user", "--net"];
const NODE_SETUP = `
ip link set lo up
ip link add eth0 type veth peer name other
ip address add 10.9.9.1/24 dev eth0
ip address add fd00:9::1/64 dev eth0 nodad
ip link set other up
ip link set eth0 up
ip route add default dev eth0
exec "$0" "$1"`;
const skipReason =
  spawnSync("unshare", [...UNSHARE, "ip", "link"]).status === 0
    ? false
    : "may not create network namespaces";

test("Services are served in their own namespace, next to a pod that binds the wildcard address on the same port", {
  skip: skipReason,
}, async () => {
  const scriptPath = fileURLToPath(new URL("../testing/service-namespace.ts", import.meta.url));
  const { stdout } = await promisify(execFile)("unshare", [
    ...UNSHARE,
    "sh",
    "-euc",
    NODE_SETUP,
    process.execPath,
    scriptPath,
  ]);
  assert.deepEqual(JSON.parse(stdout), {
    service: "endpoint, client 10.9.9.1",
    nodePort: "endpoint, client 10.9.9.1",
    externalIP: "endpoint, client 10.9.9.1",
    serviceIPv6: "endpoint, client 10.9.9.1",
    externalIPv6: "endpoint, client 10.9.9.1",
    hostNetworkPod: "pod",
    udp: "endpoint: hello",
    removed: "ECONNREFUSED",
  });
});
