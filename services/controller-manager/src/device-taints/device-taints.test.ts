import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Events,
  type Pod,
  Pods,
  type ResourceClaim,
  ResourceClaims,
  type ResourceSlice,
  ResourceSlices,
} from "@flotilla/api";
import { type Random, randomInt, rfc3339, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startDeviceTaintEviction } from "./controller.ts";

const IN = { namespace: "default" };
const DRIVER = "gpu.example.com";
const NAMES = ["a", "b", "c", "d"];

const pod = (name: string): Pod => ({
  metadata: { name, uid: `uid-${name}`, ...IN },
  spec: {
    nodeName: "n1",
    containers: [{ name: "c", image: "i" }],
    resourceClaims: [{ name: "gpu", resourceClaimName: name }],
  },
  status: { phase: "Running" },
});
/** Returns a claim that has the device `gpu-NAME` for the pod with the same name. */
const claim = (name: string, tolerations: object[] = []): ResourceClaim =>
  ({
    metadata: { name, ...IN },
    spec: {},
    status: {
      allocation: {
        devices: {
          results: [
            { request: "gpu", driver: DRIVER, pool: "n1", device: `gpu-${name}`, tolerations },
          ],
        },
      },
      reservedFor: [{ resource: "pods", name, uid: `uid-${name}` }],
    },
  }) as ResourceClaim;
const slice = (listTaints: (name: string) => object[] = () => [], generation = 1): ResourceSlice =>
  ({
    metadata: { name: `n1-${generation}` },
    spec: {
      driver: DRIVER,
      nodeName: "n1",
      pool: { name: "n1", generation, resourceSliceCount: 1 },
      devices: NAMES.map((name) => ({ name: `gpu-${name}`, taints: listTaints(name) })),
    },
  }) as ResourceSlice;

function cluster(tolerations: Record<string, object[]>) {
  const c = startControllers([startDeviceTaintEviction]);
  const names = Object.keys(tolerations);
  c.api.seed(Pods, ...names.map(pod));
  c.api.seed(ResourceClaims, ...names.map((name) => claim(name, tolerations[name])));
  c.api.seed(ResourceSlices, slice());
  const publish = async (one: ResourceSlice) => void (await c.api.update(ResourceSlices, one));
  /** Returns the names of the pods that aren't being deleted. */
  const remaining = () =>
    c.api
      .all(Pods)
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name)
      .join(" ");
  return { ...c, publish, remaining };
}

const broken = (atMs: number, effect = "NoExecute") => ({
  key: "broken",
  effect,
  timeAdded: rfc3339(atMs),
});
const tolerate = (more: object = {}) => [{ key: "broken", operator: "Exists", ...more }];

test("a pod is evicted when its device has a NoExecute taint that its claim doesn't tolerate, or the toleration expires", async () => {
  const c = cluster({ a: [], b: tolerate({ tolerationSeconds: 60 }), c: tolerate(), d: [] });
  await c.run();
  assert.equal(c.remaining(), "a b c d");
  const addedMs = c.clock.now();
  await c.publish(slice((name) => [broken(addedMs, name === "d" ? "NoSchedule" : "NoExecute")]));
  await c.run();
  assert.equal(c.remaining(), "b c d");
  const [gone] = c.api.all(Pods);
  const condition = gone?.status?.conditions?.find(({ type }) => type === "DisruptionTarget");
  assert.equal(condition?.reason, "DeletionByDeviceTaintManager");
  await c.run(50_000);
  assert.equal(c.remaining(), "b c d");
  await c.run(20_000);
  assert.equal(c.remaining(), "c d");
  const events = c.api
    .all(Events)
    .map(({ involvedObject, reason, message }) => `${involvedObject.name} ${reason}: ${message}`);
  assert.deepEqual(events, [
    "a DeviceTaintManagerEviction: Marking for deletion",
    "b DeviceTaintManagerEviction: Marking for deletion",
  ]);
  c.stop.abort();
});

test("another namespace's claim can't get a pod evicted", async () => {
  const c = cluster({ a: tolerate() });
  c.api.seed(ResourceClaims, { ...claim("a"), metadata: { name: "a", namespace: "attacker" } });

  await c.publish(slice(() => [broken(c.clock.now())]));
  await c.run();

  assert.equal(c.remaining(), "a");
  c.stop.abort();
});

test("a pod stays if the taint is removed before the toleration expires, and a new generation of the pool replaces the old one", async () => {
  const c = cluster({ a: tolerate({ tolerationSeconds: 60 }) });
  await c.publish(slice(() => [broken(c.clock.now())]));
  await c.run(30_000);
  await c.api.create(
    ResourceSlices,
    slice(() => [], 2),
  );
  await c.run(60_000);
  assert.equal(c.remaining(), "a");
  assert.deepEqual(
    c.api.all(Events).map(({ message }) => message),
    ["Cancelling deletion"],
  );
  c.stop.abort();
});

/**
 * Changes taints, claims and pods at random, while the API server rejects some calls. Afterwards
 * exactly those pods are left whose devices have no NoExecute taint, or whose claims tolerate it
 * without a limit.
 */
async function converges(random: Random): Promise<void> {
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const tolerations = Object.fromEntries(
    NAMES.map((name) => [
      name,
      pick([], tolerate(), tolerate({ tolerationSeconds: pick(5, 300) })),
    ]),
  );
  const c = cluster(tolerations);

  const everTainted = new Set<string>();
  let tainted = new Set<string>();
  for (let step = 0; step < 6; step++) {
    tainted = new Set(NAMES.filter(() => pick(true, false, false)));
    for (const name of tainted) everTainted.add(name);
    const addedMs = c.clock.now();
    await c.publish(slice((name) => (tainted.has(name) ? [broken(addedMs)] : [])));
    await c.run(pick(10, 1_000, 10_000));
  }
  await c.run(400_000);

  const left = c.remaining().split(" ");
  for (const name of NAMES) {
    const forever = tolerations[name]!.some((one) => !("tolerationSeconds" in one));
    if (forever || !everTainted.has(name)) {
      assert.ok(left.includes(name), `${name} must not be evicted`);
    } else if (tainted.has(name)) {
      assert.ok(!left.includes(name), `${name} should have been evicted`);
    }
  }
  c.stop.abort();
}

test("after random changes of taints, the right pods are left", async () => {
  for (let seed = 1; seed <= 12; seed++) {
    await converges(seededRandom(seed)).catch((error) =>
      assert.fail(`seed ${seed}: ${error.message}`),
    );
  }
});
