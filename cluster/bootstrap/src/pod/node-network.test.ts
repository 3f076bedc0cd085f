// Requires: linux
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { clusterExists } from "./existing-cluster.ts";
import { natScript } from "./nat.ts";
import { checkOuterConflicts } from "./node-network.ts";
import { getNodeAddress, parseOrdinal } from "./ordinals.ts";
import { findPeers, namespaceDomain } from "./peers.ts";

const RANGE = "10.200.0.0/16";

test("a node's address is derived from its pod's name", () => {
  const addresses = [
    "flotilla-cp-0",
    "my-flotilla-cp-2",
    "flotilla-worker-0",
    "flotilla-worker-300",
  ].map((pod) => getNodeAddress(RANGE, parseOrdinal(pod)!));
  assert.deepEqual(addresses, ["10.200.0.11", "10.200.0.13", "10.200.1.1", "10.200.2.45"]);
  assert.equal(parseOrdinal("flotilla-0"), undefined);
  assert.throws(
    () => getNodeAddress("10.200.0.0/24", parseOrdinal("x-worker-0")!),
    /has no address for worker 0/,
  );
});

test("rejects CIDRs that the outer cluster uses", () => {
  const ranges = { nodes: RANGE, pods: "10.201.0.0/16", services: "10.202.0.0/16" };
  checkOuterConflicts(ranges, ["10.1.2.3", "10.96.0.10"]);
  assert.throws(
    () => checkOuterConflicts(ranges, ["10.202.0.10"]),
    /^Error: ranges\.services: 10\.202\.0\.0\/16 contains 10\.202\.0\.10/,
  );
  assert.throws(
    () => checkOuterConflicts({ ...ranges, pods: "10.200.0.0/14" }, []),
    /ranges\.nodes and ranges\.pods overlap/,
  );
});

test("discovers peers through DNS while their pods are created and deleted", async () => {
  const names = ["flotilla-cp-0", "flotilla-worker-0", "flotilla-worker-1"];
  const queries: string[] = [];
  const dns = {
    resolveSrv: async (name: string) => {
      queries.push(name);
      return names.map((pod) => ({ name: `${pod}.nodes.lab.svc.example` }));
    },
    resolve4: async (name: string) => {
      if (name.startsWith("flotilla-worker-1")) {
        throw Object.assign(new Error("no such name"), { code: "ENOTFOUND" });
      }
      return ["10.1.9.2"];
    },
  };
  const domain = namespaceDomain(
    "nameserver 10.96.0.10\nsearch lab.svc.example svc.example example\n",
  );
  const found = await findPeers(dns, `nodes.${domain}`, "kubelet", RANGE, "flotilla-cp-0");
  assert.deepEqual(found, [{ stable: "10.200.1.1", pod: "10.1.9.2", role: "worker" }]);
  assert.deepEqual(queries, ["_kubelet._tcp.nodes.lab.svc.example"]);
});

/**
 * Two pods whose nodes have the addresses .11 and .12. The first one hosts a pod of the inner
 * cluster.
 */
test("nodes reach each other at stable addresses, also from their pods and after a pod IP changes", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const namespaces: ChildProcess[] = [];
  t.after(() => namespaces.forEach((netns) => void netns.kill("SIGKILL")));
  for (const _ of [1, 2, 3]) {
    const netns = spawn(
      "unshare",
      ["--net", "sh", "-c", "ip link set lo up; echo ready; exec sleep infinity"],
      {
        stdio: ["ignore", "pipe", "inherit"],
      },
    );
    namespaces.push(netns);
    await once(netns.stdout!, "data");
  }
  const [one, two, inner] = namespaces as [ChildProcess, ChildProcess, ChildProcess];
  const inside = ({ pid }: ChildProcess, script: string, input = "") =>
    execFileSync("nsenter", [`--net=/proc/${pid}/ns/net`, "sh", "-ec", script], {
      encoding: "utf8",
      input,
    });
  inside(
    one,
    `ip link add eth0 type veth peer name eth0 netns ${two.pid}; ip link add pods type veth peer name eth0 netns ${inner.pid}
ip address add 10.1.0.1/24 dev eth0; ip link set eth0 up; ip address add 10.201.0.1/24 dev pods; ip link set pods up; echo 1 >/proc/sys/net/ipv4/ip_forward`,
  );
  inside(two, "ip address add 10.1.0.2/24 dev eth0; ip link set eth0 up");
  inside(
    inner,
    "ip address add 10.201.0.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.201.0.1",
  );
  const first = { stable: "10.200.0.11", pod: "10.1.0.1" };
  const second = { stable: "10.200.0.12", pod: "10.1.0.2" };
  const configure = (netns: ChildProcess, self: typeof first, other: typeof first) => {
    inside(
      netns,
      `ip address replace ${self.stable}/32 dev eth0; ip route replace ${RANGE} dev eth0 src ${self.stable}`,
    );
    inside(netns, "nft -f -", natScript({ range: RANGE, self, others: [other] }));
  };
  configure(one, first, second);
  configure(two, second, first);

  // The server responds with the client's source address.
  const request = (netns: ChildProcess, address: string) =>
    inside(netns, `busybox nc -w 3 ${address} 8080 </dev/null`).trim();
  const server = `require("node:net").createServer((s) => s.end(s.remoteAddress + " " + s.localAddress)).listen(8080, "0.0.0.0", () => console.log("ready"))`;
  const listening = spawn(
    "nsenter",
    [`--net=/proc/${two.pid}/ns/net`, process.execPath, "-e", server],
    {
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  namespaces.push(listening);
  await once(listening.stdout!, "data");
  assert.equal(request(one, second.stable), `${first.stable} ${second.stable}`);
  assert.equal(
    request(inner, second.stable),
    `${first.stable} ${second.stable}`,
    "from a pod of the cluster in the pods",
  );
  assert.equal(
    request(two, second.stable),
    `${second.stable} ${second.stable}`,
    "from the node itself",
  );

  inside(two, "ip address del 10.1.0.2/24 dev eth0; ip address add 10.1.0.7/24 dev eth0");
  const moved = { ...second, pod: "10.1.0.7" };
  configure(two, moved, first);
  configure(one, first, moved);
  assert.equal(request(one, second.stable), `${first.stable} ${second.stable}`, "after a move");
});

test("a cluster exists only if another control plane node runs a kubelet", async () => {
  const clock = systemClock;
  assert.equal(await clusterExists(clock, []), false);
  const kubelet = createServer().listen(10_250, "127.0.0.250");
  await once(kubelet, "listening");
  assert.equal(await clusterExists(clock, ["127.0.0.249", "127.0.0.250"]), true);
  kubelet.close();
});
