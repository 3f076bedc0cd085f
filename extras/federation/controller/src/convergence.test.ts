import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type Deployment, Deployments, isApiError } from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import {
  Clusters,
  PropagationPolicies,
  type PropagationPolicy,
  type ReplicaScheduling,
  Works,
} from "@flotilla/federation-api";
import { configMap, deployment, policy, startFederation } from "./testing/world.ts";

const STRATEGIES: (ReplicaScheduling | undefined)[] = [
  undefined,
  { replicaSchedulingType: "Divided", replicaDivisionPreference: "Weighted" },
  { replicaSchedulingType: "Divided", replicaDivisionPreference: "Aggregated" },
  { replicaSchedulingType: "Divided", weightPreference: { dynamicWeight: "AvailableReplicas" } },
];

/**
 * Simulates random events: Deployments and policies change, clusters fail, recover, leave and join,
 * objects are deleted in a member, and watches disconnect. Once the disruptions stop, every cluster
 * must converge to the bindings.
 */
function simulate(random: Random) {
  const f = startFederation({ madrid: 30, berlin: 20, paris: 10 });
  const pick = <T>(list: readonly T[]): T => list[randomInt(random, list.length)]!;
  const web = () => f.api.all(Deployments)[0];
  const members = [...f.members.values()];

  const steps: (() => unknown)[] = [
    async () => {
      const old = web();
      const replicas = randomInt(random, 12);
      if (!old) {
        await f.api.create(Deployments, deployment(replicas));
      } else {
        await f.api.update(Deployments, { ...old, spec: { ...old.spec!, replicas } } as Deployment);
      }
    },
    () => f.api.delete(Deployments, "web", { namespace: "default" }),
    () => f.api.create(ConfigMaps, configMap(`c${randomInt(random, 3)}`)),
    () => f.api.delete(ConfigMaps, `c${randomInt(random, 3)}`, { namespace: "default" }),
    () => pick(members).power(false),
    () => pick(members).power(true),
    () => f.api.delete(Clusters, pick(members).name),
    () => {
      const { name } = pick(members);
      if (!f.cluster(name)) f.rejoin(name);
    },
    async () => {
      const [old] = f.api.all(PropagationPolicies);
      const next = policy({
        replicaScheduling: pick(STRATEGIES),
      } as PropagationPolicy["spec"]["placement"]);
      await (old ? f.api.update(PropagationPolicies, { ...old, spec: next.spec }) : f.apply(next));
    },
    () => pick(members).client.delete(Deployments, "web", { namespace: "default" }),
    () => f.api.disconnectWatches(),
    () => f.run(40),
  ];

  const step = async () => {
    await Promise.resolve()
      .then(() => pick(steps)())
      .catch((error) => {
        if (!isApiError(error)) throw error;
      });
    await f.run(1 + randomInt(random, 5));
  };

  return { ...f, members, step, web };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`every cluster converges to its desired state, seed ${seed}`, async () => {
    const w = simulate(seededRandom(seed));
    for (let i = 0; i < 40; i++) await w.step();
    for (const member of w.members) member.power(true);
    await w.run(900);

    const targets = w.binding()?.spec.clusters ?? [];
    const joined = w.members.filter(({ name }) => w.cluster(name));
    const has = (name: string) => targets.find((target) => target.name === name);
    for (const member of joined) {
      assert.equal(
        member.replicas(),
        has(member.name) && (has(member.name)!.replicas ?? 0),
        member.name,
      );
    }

    const isDivided = w.binding()?.spec.placement?.replicaScheduling !== undefined;
    if (w.binding() && joined.length > 0 && isDivided) {
      const sum = targets.reduce((all, { replicas = 0 }) => all + replicas, 0);
      assert.equal(sum, w.web()!.spec!.replicas, "all replicas are somewhere");
    }

    const desired =
      w.api.all(PropagationPolicies).length > 0
        ? w.api
            .all(ConfigMaps)
            .map(({ metadata }) => metadata.name)
            .sort()
        : [];
    for (const { name, client } of joined) {
      assert.deepEqual(
        client
          .all(ConfigMaps)
          .map(({ metadata }) => metadata.name)
          .sort(),
        desired,
        name,
      );
    }
    for (const work of w.api.all(Works)) assert.equal(work.status?.conditions?.[0]?.status, "True");
    await w.end();
  });
}
