import assert from "node:assert/strict";
import { test } from "node:test";
import { isApiError, type Node, Nodes, type Service, Services } from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { CONTROLLERS } from "./controllers.ts";
import { UNINITIALIZED } from "./nodes/plan.ts";
import { instance } from "./testing/cloud.ts";
import { startControllers } from "./testing/controllers.ts";

/**
 * Simulates random events: instances are created, deleted, stopped and started, Services are
 * created and deleted, the cloud rejects requests, and watches disconnect. Once the disruptions
 * stop, the cluster and the cloud must converge.
 */
function simulate(random: Random) {
  const c = startControllers(CONTROLLERS.map(({ start }) => start));
  let created = 3;
  c.cloud.objects.instances = ["n0", "n1", "n2"].map((name) => instance(name));
  const pick = <T>(list: readonly T[]): T | undefined =>
    list[randomInt(random, Math.max(1, list.length))];
  const instances = () => c.cloud.objects.instances;

  /**
   * Simulates the kubelets: each running instance has a Ready node, and the others send no
   * heartbeats.
   */
  const heartbeat = async () => {
    for (const one of instances()) {
      if (
        one.state !== "running" ||
        c.api.all(Nodes).some(({ metadata }) => metadata.name === one.name)
      ) {
        continue;
      }
      const taints = [{ key: UNINITIALIZED, value: "true", effect: "NoSchedule" }];
      c.api.seed(Nodes, {
        metadata: { name: one.name },
        spec: { taints, podCIDR: `10.244.${created}.0/24`, podCIDRs: [`10.244.${created++}.0/24`] },
      });
    }

    for (const node of c.api.all(Nodes)) {
      const isAlive = instances().some(
        ({ name, state }) => name === node.metadata.name && state === "running",
      );
      const status = isAlive ? "True" : "Unknown";
      const others = (node.status?.conditions ?? []).filter(({ type }) => type !== "Ready");
      if (
        node.status?.conditions?.some((each) => each.type === "Ready" && each.status === status)
      ) {
        continue;
      }
      await c.api.updateStatus(Nodes, {
        ...node,
        status: { ...node.status, conditions: [...others, { type: "Ready", status }] },
      } as Node);
    }
  };
  const steps: (() => unknown)[] = [
    () => instances().push(instance(`n${created++}`, { zone: `eu-1${"abc"[created % 3]}` })),
    () => {
      const stale = pick(instances());
      c.cloud.objects.instances = instances().filter((one) => one !== stale);
    },
    () => {
      const one = pick(instances());
      if (one) one.state = one.state === "running" ? "stopped" : "running";
    },
    () =>
      c.api.seed(Services, {
        metadata: { name: `s${created++}`, namespace: "d" },
        spec: { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30000 + created }] },
      }),
    async () => {
      const service = pick(c.api.all(Services));
      if (service) await c.api.delete(Services, service.metadata.name!, { namespace: "d" });
    },
    () => {
      c.cloud.refuse = randomInt(random, 6);
    },
    () => c.api.disconnectWatches(),
    () => c.run(20_000),
  ];
  const step = async () => {
    await Promise.resolve(pick(steps)!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await heartbeat();
    await c.run(1_000);
  };
  return { ...c, beat: heartbeat, step, instances };
}

for (let seed = 1; seed <= 10; seed++) {
  test(`the cluster and its cloud converge, seed ${seed}`, async () => {
    const w = simulate(seededRandom(seed));
    for (let i = 0; i < 40; i++) await w.step();

    w.cloud.refuse = 0;
    for (let i = 0; i < 40; i++) {
      await w.beat();
      await w.run(30_000);
    }

    const nodes = w.api.all(Nodes);
    const ids = (list: readonly Node[]) =>
      list.map(({ spec }) => spec!.providerID!.split("/").at(-1)).sort();

    // An instance that was stopped before its node registered has none.
    for (const { metadata, spec } of nodes) {
      const matching = w.instances().find(({ name }) => name === metadata.name);
      assert.ok(matching, `${metadata.name} has no instance`);
      assert.equal(metadata.labels!["topology.kubernetes.io/zone"], matching.zone);
      assert.deepEqual(
        (spec!.taints ?? []).map(({ key }) => key),
        matching.state === "stopped" ? ["node.cloudprovider.kubernetes.io/shutdown"] : [],
      );
    }
    for (const { name, state } of w.instances()) {
      if (state === "running") assert.ok(nodes.some(({ metadata }) => metadata.name === name));
    }
    assert.deepEqual(w.cloud.objects.routes.map((route) => route.instance).sort(), ids(nodes));

    const services: Service[] = w.api.all(Services);
    assert.equal(w.cloud.objects["load-balancers"].length, services.length);
    for (const balancer of w.cloud.objects["load-balancers"]) {
      assert.deepEqual(balancer.instances, ids(nodes));
    }
    for (const { status } of services) assert.equal(status?.loadBalancer?.ingress?.length, 1);
    w.stop.abort();
  });
}
