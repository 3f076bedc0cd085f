import assert from "node:assert/strict";
import { test } from "node:test";
import { CustomResourceDefinitions, Events, type Service, Services } from "@flotilla/api";
import { parseAddressRanges } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { customDefinition, deleteDefinition } from "../testing/custom-definitions.ts";
import { startServiceLoadBalancerController } from "./controller.ts";
import { FINALIZER } from "./plan.ts";

const service = (name: string, spec: Service["spec"] = {}): Service => ({
  metadata: { name, namespace: "d" },
  spec: { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30080 }], ...spec },
});

function setUp(pool = "10.0.0.1-10.0.0.2") {
  const c = startControllers([startServiceLoadBalancerController], {
    loadBalancerAddresses: parseAddressRanges(pool),
  });
  const find = (name: string) => c.api.all(Services).find(({ metadata }) => metadata.name === name);
  const address = (name: string) => find(name)?.status?.loadBalancer?.ingress?.[0]?.ip;
  const events = (name: string) =>
    c.api
      .all(Events)
      .filter((event) => event.involvedObject.name === name)
      .map(({ reason, message }) => `${reason}: ${message}`);
  return { ...c, find, address, events };
}

test("each Service gets an address of its own, which is free again after its deletion", async () => {
  const c = setUp();
  c.api.seed(Services, service("a"), service("b"), service("c"));
  await c.run();
  assert.deepEqual(["a", "b", "c"].map(c.address), ["10.0.0.1", "10.0.0.2", undefined]);
  assert.deepEqual(c.find("a")!.metadata.finalizers, [FINALIZER]);
  assert.equal(c.find("a")!.status!.loadBalancer!.ingress![0]!.ipMode, "Proxy");
  assert.deepEqual(c.events("a"), [
    "EnsuringLoadBalancer: Ensuring load balancer",
    "EnsuredLoadBalancer: Ensured load balancer",
  ]);
  assert.match(
    c.events("c")[0]!,
    /^SyncLoadBalancerFailed: .*all addresses from 10\.0\.0\.1 to 10\.0\.0\.2 are in use$/,
  );
  await c.api.delete(Services, "a", { namespace: "d" });
  await c.run();
  assert.equal(c.find("a"), undefined);
  assert.equal(c.address("c"), "10.0.0.1");
  c.stop.abort();
});

test("a Service can request an address", async () => {
  const c = setUp();
  const requesting = (name: string, loadBalancerIP: string) => service(name, { loadBalancerIP });
  c.api.seed(
    Services,
    requesting("a", "10.0.0.2"),
    requesting("b", "10.0.0.2"),
    requesting("c", "10.0.0.9"),
  );
  await c.run();
  assert.deepEqual(["a", "b", "c"].map(c.address), ["10.0.0.2", undefined, undefined]);
  assert.match(c.events("b")[0]!, /10\.0\.0\.2 is not available: another Service has it/);
  assert.match(
    c.events("c")[0]!,
    /10\.0\.0\.9 is not available: it is not between 10\.0\.0\.1 and 10\.0\.0\.2/,
  );
  c.stop.abort();
});

test("Services of another class, without node ports or with SCTP get no address", async () => {
  const c = setUp();
  c.api.seed(
    Services,
    service("other", { loadBalancerClass: "example.com/fast" }),
    service("bare", { allocateLoadBalancerNodePorts: false, ports: [{ port: 80 }] }),
    service("sctp", { ports: [{ port: 80, protocol: "SCTP", nodePort: 30080 }] }),
  );
  await c.run();
  assert.deepEqual(["other", "bare", "sctp"].map(c.address), [undefined, undefined, undefined]);
  assert.deepEqual(c.events("other"), []);
  assert.match(c.events("bare")[0]!, /each port needs one/);
  assert.match(c.events("sctp")[0]!, /not SCTP/);
  c.stop.abort();
});

test("a Service that is no longer of type LoadBalancer loses its address", async () => {
  const c = setUp();
  c.api.seed(Services, service("a"));
  await c.run();
  const [old] = c.api.all(Services);
  await c.api.update(Services, { ...old!, spec: { ...old!.spec, type: "NodePort" } });
  await c.run();
  assert.deepEqual([c.address("a"), c.find("a")!.metadata.finalizers], [undefined, undefined]);
  c.stop.abort();
});

test("if MetalLB is installed, it gets all Services", async () => {
  const c = setUp();
  c.api.seed(Services, service("a"));
  await c.run();
  c.api.seed(CustomResourceDefinitions, customDefinition("metallb.io", "IPAddressPool"));
  await c.run();
  assert.deepEqual([c.address("a"), c.find("a")!.metadata.finalizers], [undefined, undefined]);
  await deleteDefinition(c.api, "ipaddresspools.metallb.io");
  await c.run();
  assert.equal(c.address("a"), "10.0.0.1");
  c.stop.abort();
});

test("a Service gets an address of each of its IP families", async () => {
  const c = setUp("10.0.0.1-10.0.0.2,fd00::1-fd00::2");
  const addresses = (name: string) =>
    c.find(name)!.status?.loadBalancer?.ingress?.map(({ ip }) => ip);
  const dual = { ipFamilies: ["IPv4", "IPv6"] };
  c.api.seed(
    Services,
    service("both", dual),
    service("six", { ipFamilies: ["IPv6"] }),
    service("asks", { ...dual, loadBalancerIP: "10.0.0.2" }),
  );
  await c.run();
  assert.deepEqual(addresses("both"), ["10.0.0.1", "fd00::1"]);
  assert.deepEqual(addresses("six"), ["fd00::2"]);
  assert.equal(addresses("asks"), undefined);
  assert.match(c.events("asks")[0]!, /all addresses from fd00::1 to fd00::2 are in use/);
  c.stop.abort();
});

test("a Service without an IP family of the load balancer gets no address", async () => {
  const c = setUp();
  c.api.seed(Services, service("six", { ipFamilies: ["IPv6"] }));
  await c.run();
  assert.match(
    c.events("six")[0]!,
    /the load balancer only has IPv4 addresses, and the Service only IPv6/,
  );
  c.stop.abort();
});
