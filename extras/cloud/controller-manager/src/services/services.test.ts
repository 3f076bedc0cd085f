import assert from "node:assert/strict";
import { test } from "node:test";
import { Nodes, type Service, Services } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startServiceController } from "./controller.ts";
import { FINALIZER, getBalancerId } from "./plan.ts";

const service = (spec: Service["spec"] = {}): Service => ({
  metadata: { name: "web", namespace: "d", uid: "1234-5678" },
  spec: {
    type: "LoadBalancer",
    ipFamilies: ["IPv4"],
    ports: [{ port: 80, nodePort: 30080, protocol: "TCP" }],
    ...spec,
  },
});
const node = (name: string) => ({
  metadata: { name },
  spec: { providerID: `flotilla:///eu-1a/i-${name}` },
});

async function setUp() {
  const c = startControllers([startServiceController]);
  c.api.seed(Nodes, node("a"), node("b"));
  await c.run(); // otherwise the controller may see a Service before the second node
  return {
    ...c,
    web: () => c.api.all(Services)[0],
    balancer: () => c.cloud.objects["load-balancers"][0],
  };
}

test("a Service gets a load balancer with all nodes as backends, which is deleted with it", async () => {
  const c = await setUp();
  c.api.seed(Services, service());
  await c.run();
  assert.deepEqual(c.web()!.status!.loadBalancer!.ingress, [
    { ip: "172.30.0.200", ipMode: "Proxy" },
  ]);
  assert.deepEqual(c.web()!.metadata.finalizers, [FINALIZER]);
  assert.equal(c.balancer().id, getBalancerId(c.web()!));
  assert.deepEqual(c.balancer().instances, ["i-a", "i-b"]);
  assert.deepEqual(c.balancer().listeners, [{ protocol: "TCP", port: 80, instancePort: 30080 }]);
  assert.deepEqual(c.events(), [
    "EnsuringLoadBalancer: Ensuring load balancer",
    "EnsuredLoadBalancer: Ensured load balancer",
  ]);
  await c.api.delete(Services, "web", { namespace: "d" });
  await c.run();
  assert.deepEqual([c.web(), c.balancer()], [undefined, undefined]);
  c.stop.abort();
});

test("a load balancer tracks the nodes, and excludes those marked for deletion", async () => {
  const c = await setUp();
  c.api.seed(Services, service());
  await c.run();
  c.api.seed(Nodes, node("c"));
  await c.run();
  assert.deepEqual(c.balancer().instances, ["i-a", "i-b", "i-c"]);
  await c.api.patch(Nodes, "a", {
    type: "merge",
    body: { spec: { taints: [{ key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" }] } },
  });
  await c.run();
  assert.deepEqual(c.balancer().instances, ["i-b", "i-c"]);
  assert.ok(c.events().includes("UpdatedLoadBalancer: Updated load balancer with new hosts"));
  c.stop.abort();
});

test("externalTrafficPolicy Local, source ranges and session affinity are applied to the load balancer", async () => {
  const c = await setUp();
  c.api.seed(
    Services,
    service({
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 31000,
      loadBalancerSourceRanges: [" 10.0.0.0/8"],
      sessionAffinity: "ClientIP",
    }),
  );
  await c.run();
  const { healthPort, preserveClientIp, sourceRanges, affinitySeconds } = c.balancer();
  assert.deepEqual(
    [healthPort, preserveClientIp, sourceRanges, affinitySeconds],
    [31000, true, ["10.0.0.0/8"], 10_800],
  );
  c.stop.abort();
});

test("a cloud error is recorded as an event and retried", async () => {
  const c = await setUp();
  c.cloud.refuse = 1;
  c.api.seed(Services, service());
  await c.run(5_000);
  assert.ok(
    c
      .events()
      .includes(
        "SyncLoadBalancerFailed: Error syncing load balancer: failed to ensure load balancer: Rate exceeded",
      ),
  );
  assert.equal(c.web()!.status!.loadBalancer!.ingress!.length, 1);
  c.stop.abort();
});

test("changing a Service's type deletes its load balancer, and a Service of another class never gets one", async () => {
  const c = await setUp();
  c.api.seed(Services, service());
  await c.run();
  await c.api.update(Services, { ...c.web()!, spec: { ...c.web()!.spec, type: "NodePort" } });
  await c.run();
  assert.deepEqual(
    [
      c.balancer(),
      c.web()!.status!.loadBalancer!.ingress,
      c.web()!.metadata.finalizers?.length ?? 0,
    ],
    [undefined, undefined, 0],
  );
  await c.api.update(Services, {
    ...c.web()!,
    spec: { ...c.web()!.spec, type: "LoadBalancer", loadBalancerClass: "example.com/fast" },
  });
  await c.run();
  assert.equal(c.balancer(), undefined);
  c.stop.abort();
});

test("a load balancer is reapplied if the response to an update was lost and the update is reverted", async () => {
  const c = await setUp();
  c.api.seed(Services, service());
  await c.run();
  const { put } = c.cloud;
  c.cloud.put = (...request) =>
    put(...request).then(() => Promise.reject(new Error("socket hang up")));
  c.api.seed(Nodes, node("c"));
  await c.run();
  c.cloud.put = put;
  await c.api.delete(Nodes, "c");
  await c.run(10_000);
  assert.deepEqual(c.balancer().instances, ["i-a", "i-b"]);
  c.stop.abort();
});
