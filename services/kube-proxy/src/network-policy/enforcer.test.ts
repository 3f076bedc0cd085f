import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Namespaces, NetworkPolicies, Nodes, Pods } from "@flotilla/api";
import { HOLLOW_LABEL } from "@flotilla/api/hollow.ts";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import type { Bridge } from "../pod-bridges.ts";
import { Enforcer } from "./enforcer.ts";

const DENY = {
  metadata: { namespace: "d", name: "deny" },
  spec: { podSelector: {}, policyTypes: ["Ingress"] },
};
const RULE = {
  key: "",
  protocol: "TCP" as const,
  address: "10.96.0.7",
  port: 80,
  service: "d/web:80",
  backends: ["10.244.1.2:80"],
};

/**
 * Creates an enforcer on node n1 with one pod and an in-memory API server. `scripts` records the
 * nft input.
 */
async function setUp(t: TestContext) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const deps = { clock, random: seededRandom(1), log: silentLogger, client: api };

  const scripts: string[] = [];
  const events: string[] = [];
  const bridges: Bridge[] = [];
  const redirected: string[] = [];
  const broken = { message: "", bridges: "" };
  const stop = new AbortController();
  t.after(() => stop.abort());

  const factory = createInformerFactory(deps);
  let informerStarts = 0;
  const enforcer = new Enforcer(
    {
      ...deps,
      events: {
        event: (object, type, reason, message) =>
          events.push(
            `${type} ${reason} ${"metadata" in object && (object.metadata as { name: string }).name}: ${message}`,
          ),
      },
      policies: factory.informer(NetworkPolicies),
      startInformers(signal) {
        informerStarts++;
        const own = createInformerFactory(deps);
        own.start(signal);
        return {
          pods: own.informer(Pods),
          namespaces: own.informer(Namespaces),
          nodes: own.informer(Nodes),
        };
      },
      async nft(script) {
        if (broken.message) throw new Error(broken.message);
        scripts.push(script);
      },
      bridges: () => [...bridges],
      async redirectBridges(current) {
        if (broken.bridges) throw new Error(broken.bridges);
        redirected.push(...current.map(({ name }) => name));
      },
      families: () => ["IPv4"],
    },
    "n1",
  );
  t.after(() => enforcer.stop());

  api.seed(Namespaces, { metadata: { name: "d" } });
  api.seed(Nodes, {
    metadata: { name: "n1" },
    status: { addresses: [{ type: "InternalIP", address: "172.30.0.21" }] },
  });
  api.seed(Pods, {
    metadata: { namespace: "d", name: "web" },
    spec: { nodeName: "n1", containers: [] },
    status: { podIP: "10.244.1.2" },
  });
  factory.start(stop.signal);

  const advance = () => clock.advanceAsync(50);
  return {
    api,
    clock,
    enforcer,
    scripts,
    events,
    bridges,
    redirected,
    broken,
    advance,
    informerStarts: () => informerStarts,
  };
}

test("without policies nothing is watched, and leftover rules are removed", async (t) => {
  const { clock, enforcer, scripts, informerStarts } = await setUp(t);
  await enforcer.start();
  await clock.advanceAsync(10_000);
  assert.deepEqual([informerStarts(), enforcer.gate.active, scripts.length], [0, false, 1]);
  assert.match(scripts[0]!, /delete table ip flotilla-policy/);
});

test("the first policy applies immediately and aborts established connections, and its deletion removes all rules", async (t) => {
  const { api, enforcer, scripts, advance } = await setUp(t);
  await enforcer.start();
  enforcer.setServices([RULE]);
  const aborted: string[] = [];
  for (const client of ["10.244.1.9", "172.30.0.21"]) {
    const link = enforcer.gate.opened("TCP", () => client, "10.244.1.2:80");
    link.abort = () => aborted.push(client);
  }
  await api.create(NetworkPolicies, DENY);
  await advance();
  assert.match(scripts.at(-1)!, /10\.244\.1\.2 : jump ingress_/);
  assert.deepEqual(aborted, ["10.244.1.9"], "connections from the node itself stay");
  assert.equal(enforcer.gate.allows("TCP", "10.244.1.9", "10.244.1.2:80"), false);
  assert.equal(enforcer.gate.allows("TCP", "10.96.0.7", "10.244.1.2:80"), true);
  const before = scripts.length;
  await api.delete(NetworkPolicies, "deny", { namespace: "d" });
  await advance();
  assert.equal(enforcer.gate.active, false);
  assert.doesNotMatch(scripts.slice(before).join(""), /chain/);
});

test("the address of a hollow node isn't exempt from policies", async (t) => {
  const { api, enforcer, scripts, advance } = await setUp(t);
  const metadata = { name: "hollow-1", labels: { [HOLLOW_LABEL]: "true" } };
  api.seed(Nodes, {
    metadata,
    status: { addresses: [{ type: "InternalIP", address: "172.30.0.1" }] },
  });
  await api.create(NetworkPolicies, DENY);
  await enforcer.start();
  await advance();
  const clients = ["172.30.0.21", "172.30.0.1"];
  assert.deepEqual(
    clients.map((client) => enforcer.gate.allows("TCP", client, "10.244.1.2:80")),
    [true, false],
  );
  assert.doesNotMatch(scripts.join(""), /172\.30\.0\.1\b/);
});

test("a policy that the kernel can't enforce gets an event and is retried", async (t) => {
  const { api, clock, enforcer, scripts, events, broken, advance } = await setUp(t);
  await api.create(NetworkPolicies, DENY);
  broken.message = "nft (nftables) is not installed";
  await enforcer.start();
  await advance();
  assert.deepEqual(events, [
    "Warning NotEnforced deny: node n1 can't enforce this policy between pods, only for Services: nft (nftables) is not installed",
  ]);
  broken.message = "";
  await clock.advanceAsync(6_000);
  await advance();
  assert.match(scripts.at(-1)!, /chain forward/);
  assert.equal(events.length, 1);
});

test("a kernel that can't filter within a bridge still gets the rules, and the policy an event", async (t) => {
  const { api, enforcer, scripts, events, broken, advance } = await setUp(t);
  await api.create(NetworkPolicies, DENY);
  broken.bridges = "no br_netfilter";
  await enforcer.start();
  await advance();
  assert.match(scripts.at(-1)!, /10\.244\.1\.2 : jump ingress_/);
  assert.deepEqual(events, [
    "Warning NotEnforced deny: node n1 can't enforce this policy between its own pods: no br_netfilter",
  ]);
});

test("a bridge that appears later is redirected, although the rules stay the same", async (t) => {
  const { api, enforcer, scripts, bridges, redirected, advance } = await setUp(t);
  await api.create(NetworkPolicies, DENY);
  await enforcer.start();
  await advance();
  const scriptCount = scripts.length;

  bridges.push({ name: "cni0", range: "10.244.1.0/24", mac: "0a:58:00:00:00:01" });
  enforcer.setServices([]);
  await advance();
  assert.deepEqual([scripts.length, redirected], [scriptCount, ["cni0"]]);
});
