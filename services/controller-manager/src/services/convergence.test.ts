import assert from "node:assert/strict";
import { test } from "node:test";
import {
  EndpointSlices,
  EndpointsResource,
  isPodReady,
  Nodes,
  type Pod,
  Pods,
  Services,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startEndpointsController } from "./endpoints-controller.ts";
import { startEndpointSliceController } from "./slice-controller.ts";

const MAX_SLICE = 100;
const inNamespace = { namespace: "default" };

/**
 * Simulates pods that are created in large numbers, become ready or unready, and are deleted, a
 * service that changes its port, and closed watches. At any time, a service must have at least one
 * slice, and no slice may have too many endpoints.
 */
function setUp(random: Random) {
  const c = startControllers([startEndpointsController, startEndpointSliceController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const spec = (targetPort: string | number) => ({
    selector: { app: "web" },
    clusterIP: "10.96.0.5",
    clusterIPs: ["10.96.0.5"],
    ports: [{ port: 80, targetPort, protocol: "TCP" }],
  });
  c.api.seed(Services, { metadata: { name: "web", ...inNamespace }, spec: spec("http") } as any);
  c.api.seed(Nodes, { metadata: { name: "n1" } });

  let count = 0;
  const create = () => {
    const ip = `10.0.${count >> 8}.${count & 255}`;
    // Simulates two versions of an application that have different port numbers with the same name.
    const containers = [{ name: "c", ports: [{ name: "http", containerPort: pick(8080, 9090) }] }];
    const status = {
      phase: "Running",
      podIP: ip,
      podIPs: [{ ip }],
      conditions: [{ type: "Ready", status: pick("True", "False") }],
    };
    c.api.seed(Pods, {
      metadata: { name: `p-${count++}`, ...inNamespace, labels: { app: "web" } },
      spec: { nodeName: "n1", containers },
      status,
    } as any);
  };

  const some = (percent: number) => c.api.all(Pods).filter(() => randomInt(random, 100) < percent);
  const steps = [
    () => {
      for (let i = pick(1, 20, 120); i > 0; i--) create();
    },
    async () => {
      for (const pod of some(pick(5, 60))) {
        const conditions = [{ type: "Ready", status: isPodReady(pod) ? "False" : "True" }];
        await c.api.updateStatus(Pods, { ...pod, status: { ...pod.status, conditions } } as Pod);
      }
    },
    async () => {
      for (const pod of some(pick(10, 80, 100))) {
        await c.api.delete(Pods, pod.metadata.name!, { ...inNamespace, gracePeriodSeconds: 0 });
      }
    },
    async () => {
      const service = c.api.all(Services)[0]!;
      await c.api.update(Services, {
        ...service,
        spec: spec(pick<string | number>("http", 80)),
      } as any);
    },
    () => c.api.disconnectWatches(),
  ];

  return { ...c, step: () => pick(...steps)() };
}

for (let seed = 1; seed <= 8; seed++) {
  test(`endpoints match their pods, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run();
    for (let i = 0; i < 25; i++) {
      await w.step();
      await w.run(20);
      const sizes = w.api.all(EndpointSlices).map(({ endpoints }) => endpoints?.length ?? 0);
      assert.ok(sizes.length > 0 && Math.max(...sizes) <= MAX_SLICE, `slices of ${sizes}`);
    }
    await w.run(5_000);
    const pods = w.api.all(Pods).map((pod) => `${pod.status!.podIP} ${isPodReady(pod)}`);
    const inSlices = w.api
      .all(EndpointSlices)
      .flatMap(({ endpoints }) =>
        (endpoints ?? []).map((e) => `${e.addresses[0]} ${e.conditions!.ready}`),
      );
    assert.deepEqual(inSlices.sort(), pods.sort());
    const inEndpoints = (w.api.all(EndpointsResource)[0]!.subsets ?? []).flatMap((subset) => [
      ...(subset.addresses ?? []).map(({ ip }) => `${ip} true`),
      ...(subset.notReadyAddresses ?? []).map(({ ip }) => `${ip} false`),
    ]);
    assert.deepEqual(inEndpoints.sort(), pods);
    w.stop.abort();
  });
}
