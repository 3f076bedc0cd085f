import assert from "node:assert/strict";
import { test } from "node:test";
import { type Node, Nodes } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { Overlay } from "./app.ts";
import { getPeer } from "./peers.ts";
import { decapsulate, destinationMac, encapsulate } from "./vxlan.ts";

const node = (name: string, podCIDR: string | undefined, host: string): Node =>
  ({
    metadata: { name },
    spec: podCIDR ? { podCIDR, podCIDRs: [podCIDR] } : {},
    status: { addresses: [{ type: "InternalIP", address: host }] },
  }) as Node;

test("a peer is derived entirely from its Node", () => {
  const peer = {
    pods: "10.244.2.0/24",
    gateway: "10.244.2.0",
    mac: "0a:58:0a:f4:02:00",
    host: "192.168.0.2",
  };
  assert.deepEqual(getPeer(node("b", "10.244.2.0/24", "192.168.0.2")), peer);
  assert.equal(getPeer(node("b", undefined, "192.168.0.2")), undefined);
  assert.equal(getPeer(node("b", "fd00::/64", "192.168.0.2")), undefined);
});

test("datagrams follow RFC 7348, and malformed ones are dropped", () => {
  const frame = Buffer.from("0a580af40200010203040506080045", "hex");
  const datagram = Buffer.concat(encapsulate(frame));
  assert.equal(datagram.toString("hex"), `0800000000000100${frame.toString("hex")}`);
  assert.deepEqual(decapsulate(datagram), frame);
  assert.equal(destinationMac(frame), "0a580af40200");
  const otherNetwork = Buffer.from(datagram);
  otherNetwork[6] = 2;
  for (const wrong of [otherNetwork, datagram.subarray(0, 20), Buffer.alloc(64)]) {
    assert.equal(decapsulate(wrong), undefined);
  }
});

test("routes are synced with the nodes, and a failed sync is retried", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const informers = createInformerFactory({
    client: api,
    clock,
    random: seededRandom(1),
    log: silentLogger,
  });
  const commands: string[] = [];
  const taken = () => commands.splice(0);
  let broken = false;
  const ip = async (...lines: string[]) => {
    commands.push(...lines);
    if (broken || lines.includes("link delete vx0")) throw new Error("no");
  };
  const link = {
    kind: "test",
    overheadBytes: 50,
    change: async (removed: readonly unknown[], added: readonly unknown[]) =>
      void commands.push(`-${removed.length} +${added.length}`),
    close() {},
  };
  const writeCniConfig = (pods: string) => void commands.push(`cni ${pods}`);
  const nodes = informers.informer(Nodes);
  const deps = {
    clock,
    log: silentLogger,
    nodes,
    ip,
    createLink: async () => link,
    getMtu: () => 1500,
    writeCniConfig,
  };
  new Overlay(deps, { device: "vx0", nodeName: "a" });
  const stop = new AbortController();
  informers.start(stop.signal);
  await api.create(Nodes, node("a", undefined, "192.168.0.1"));
  await api.create(Nodes, node("b", "10.244.2.0/24", "192.168.0.2"));
  await clock.advanceAsync(1_000);
  assert.deepEqual(taken(), [], "this node has no range yet");

  await api.update(Nodes, {
    ...(await api.get(Nodes, "a")),
    ...node("a", "10.244.1.0/24", "192.168.0.1"),
  });
  await clock.advanceAsync(1_000);
  assert.deepEqual(taken(), [
    "cni 10.244.1.0/24",
    "link delete vx0",
    "link set vx0 address 0a:58:0a:f4:01:00 mtu 1450",
    "link set vx0 up",
    "address replace 10.244.1.0/32 dev vx0",
    "-0 +1",
    "neighbor replace 10.244.2.0 lladdr 0a:58:0a:f4:02:00 dev vx0 nud permanent",
    "route replace 10.244.2.0/24 via 10.244.2.0 dev vx0 onlink",
  ]);

  broken = true;
  await api.create(Nodes, node("c", "10.244.3.0/24", "192.168.0.3"));
  await clock.advanceAsync(1_000);
  broken = false;
  taken();
  await clock.advanceAsync(5_000);
  assert.equal(taken().at(-1), "route replace 10.244.3.0/24 via 10.244.3.0 dev vx0 onlink");

  await api.delete(Nodes, "b");
  await clock.advanceAsync(1_000);
  assert.deepEqual(taken(), [
    "-1 +0",
    "route delete 10.244.2.0/24 dev vx0",
    "neighbor delete 10.244.2.0 dev vx0",
  ]);
  stop.abort();
});

test("a link whose configuration has failed is closed before the retry opens its port again", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  api.seed(Nodes, node("a", "10.244.1.0/24", "192.168.0.1"));
  const informers = createInformerFactory({
    client: api,
    clock,
    random: seededRandom(1),
    log: silentLogger,
  });

  let isPortOpen = false;
  const createLink = async () => {
    if (isPortOpen) throw new Error("EADDRINUSE");
    isPortOpen = true;
    return {
      kind: "test",
      overheadBytes: 50,
      change: async () => {},
      close: () => void (isPortOpen = false),
    };
  };
  let attempts = 0;
  const ip = async (...lines: string[]) => {
    if (lines.includes("link set vx0 up") && ++attempts === 1) throw new Error("no");
  };

  const deps = {
    clock,
    log: silentLogger,
    nodes: informers.informer(Nodes),
    ip,
    createLink,
    getMtu: () => 1500,
    writeCniConfig() {},
  };
  const overlay = new Overlay(deps, { device: "vx0", nodeName: "a" });

  const stop = new AbortController();
  informers.start(stop.signal);
  await clock.advanceAsync(20_000);
  stop.abort();

  assert.equal(attempts, 2);
  overlay.close();
  assert.equal(isPortOpen, false);
});
