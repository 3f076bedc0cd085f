import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, ConfigMaps, isApiError, Secrets, StatefulSets } from "@flotilla/api";
import { type Random, randomInt, rfc3339, seededRandom } from "@flotilla/base";
import { classroom, NAMESPACE, startWithClassroom } from "./testing/classroom.ts";
import { Classrooms, LAST_USED } from "./types.ts";

const MINUTE_MS = 60_000;
const NAMES = ["ana", "ben", "eva", "leo", "mia"];

/**
 * Simulates random events in a class: students join and leave, use their clusters or go idle,
 * objects are deleted, and the API server rejects requests.
 */
function simulate(random: Random) {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const rejections: (() => void)[] = [];

  const some = () => NAMES.filter(() => pick(true, false)).concat("zoe");
  const change = (spec: object) =>
    c.api.patch(Classrooms, "math", { type: "merge", body: { spec } }, { namespace: NAMESPACE });
  const use = async (student: string) => {
    const body = { metadata: { annotations: { [LAST_USED]: rfc3339(c.clock.now()) } } };
    await c.api.patch(
      StatefulSets,
      `math-${student}`,
      { type: "merge", body },
      { namespace: NAMESPACE },
    );
  };

  const steps: Record<string, () => unknown> = {
    students: () => change({ students: some() }),
    size: () => change({ workers: pick(1, 2, 3) }),
    pause: () => change({ paused: pick(true, false) }),
    use: () => use(pick(...NAMES)),
    delete: () => c.api.delete(StatefulSets, `math-${pick(...NAMES)}`, { namespace: NAMESPACE }),
    refuse: () => {
      let left = pick(1, 3);
      const stop = c.api.react(
        pick("patch", "delete"),
        pick("statefulsets", "configmaps", "classrooms"),
        () => {
          if (left-- > 0) throw apiError(pick("ServiceUnavailable", "Conflict"), "not now");
          return undefined;
        },
      );
      rejections.push(stop);
    },
    drop: () => c.api.disconnectWatches(),
    wait: () => c.run(pick(1, 10, 40) * MINUTE_MS),
  };

  const step = async () => {
    // Students who have left can't use their clusters, and the injected API errors also hit the
    // simulated users.
    await Promise.resolve(steps[pick(...Object.keys(steps))]!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await c.run(1000);
  };

  const stopFaults = () => {
    for (const stop of rejections) stop();
  };

  return { ...c, change, use, step, stopFaults };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`each student eventually has a cluster, and only those in use are running, seed ${seed}`, async () => {
    const w = simulate(seededRandom(seed));
    await w.run(1000);
    for (let i = 0; i < 40; i++) await w.step();
    w.stopFaults();
    await w.run(31 * MINUTE_MS);

    await w.change({ students: ["ana", "ben", "mia"], workers: 4, paused: false });
    await w.run(MINUTE_MS);
    await w.use("ben");
    await w.run(10 * MINUTE_MS);

    const replicas = Object.fromEntries(
      [...w.sets()].map(([name, set]) => [name, set.spec!.replicas]),
    );
    assert.deepEqual(replicas, { "math-ana": 0, "math-ben": 1, "math-mia": 0 });
    const files = w.api
      .all(ConfigMaps)
      .map(({ data }) => data!["cluster.yaml"]!.match(/role: worker/g)!.length);
    assert.deepEqual(files, [4, 4, 4]);
    assert.equal(w.api.all(Secrets).length, 3);
    const { status } = w.found();
    assert.deepEqual(
      [status!.total, status!.conditions.find(({ type }) => type === "Ready")?.status],
      [3, "True"],
    );
    w.stop.abort();
  });
}
