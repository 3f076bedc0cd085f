import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  chargeQuota,
  isApiError,
  isPodTerminal,
  type KubeObject,
  type Pod,
  Pods,
  quotaUsage,
  type ResourceQuota,
  ResourceQuotas,
  type ResourceType,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startResourceQuotaController } from "./controller.ts";

/**
 * Simulates random events for a ResourceQuota. Admission charges objects shortly before they are
 * written, or crashes in between. Meanwhile pods finish or are deleted, limits change, the API
 * server rejects calls or closes watches, and for a while there is a second manager.
 * - Safety: the status never shows less than what is used and charged, so that nothing is admitted
 *   beyond the limits.
 * - Liveness, once faults stop: the status is exact.
 */
function setUp(random: Random) {
  const c = startControllers([startResourceQuotaController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const limits = (pods: number) => ({
    pods: String(pods),
    "requests.cpu": pick("1", "3"),
    "count/configmaps": "4",
  });
  c.api.seed(ResourceQuotas, {
    metadata: { name: "q", namespace: "n" },
    spec: { hard: limits(5) },
  } as ResourceQuota);
  const quota = () => c.api.all(ResourceQuotas)[0]!;
  const running = () => c.api.all(Pods).filter((pod) => !isPodTerminal(pod));

  /** Objects that have been charged but not written yet. */
  const inFlight = new Set<KubeObject>();
  /** Counts the real usage: pods, millicores, and ConfigMaps. */
  const actualUsage = () => {
    const pending = [...inFlight];
    const pods = [...running(), ...(pending.filter(({ kind }) => kind === "Pod") as Pod[])];
    const cpu = pods.map((pod) =>
      Number.parseInt(String(pod.spec!.containers[0]!.resources!.requests!["cpu"]), 10),
    );
    const configMaps =
      c.api.all(ConfigMaps).length + pending.filter(({ kind }) => kind === "ConfigMap").length;
    return [pods.length, cpu.reduce((a, b) => a + b, 0), configMaps];
  };
  const millicores = (cpu: string) =>
    cpu.endsWith("m") ? Number.parseInt(cpu, 10) : Number(cpu) * 1_000;
  const reported = ({ status }: ResourceQuota) => {
    const used = status!.used as Record<string, string>;
    return [
      Number(used["pods"]),
      millicores(used["requests.cpu"]!),
      Number(used["count/configmaps"]),
    ];
  };

  /**
   * Invariant violations. They are recorded because an error thrown here would only make the
   * controller retry.
   */
  const violations: string[] = [];
  let byUser = false;
  c.api.react("update", "resourcequotas", ({ subresource, body }) => {
    if (
      byUser ||
      subresource !== "status" ||
      body.metadata.resourceVersion !== quota().metadata.resourceVersion
    ) {
      return undefined;
    }
    const real = actualUsage();
    if (reported(body).some((count, i) => count < real[i]!)) {
      violations.push(`reported ${reported(body)} where ${real} is used`);
    }
    return undefined;
  });
  /** Makes a call as a user or server. Injected errors may affect it, too. */
  const call = async (act: () => Promise<unknown>): Promise<boolean> => {
    byUser = true;
    const called = act();
    byUser = false;
    try {
      await called;
      return true;
    } catch (error) {
      if (!isApiError(error)) throw error;
      return false;
    }
  };

  let createdCount = 0;
  /** Acts like the API server: it charges the quota, then writes the object. */
  const admit = async (
    type: typeof Pods | typeof ConfigMaps,
    between: () => unknown = () => {},
    isWritten = pick(true, true, true, false),
  ) => {
    const requests = { cpu: pick("100m", "250m", "700m") };
    const spec =
      type === Pods
        ? { containers: [{ name: "c", image: "i", resources: { requests } }] }
        : undefined;
    const object = {
      kind: type.kind,
      metadata: { name: `o${createdCount++}`, namespace: "n" },
      spec,
    } as KubeObject;

    const { metadata, status } = quota();
    const usage = quotaUsage(type, object, c.clock.now(), {
      deviceClass: () => undefined,
      pod: () => undefined,
      claims: () => [],
    });
    const delta = Object.fromEntries(
      Object.entries(usage).filter(([name]) => status?.used?.[name] !== undefined),
    );
    const charge = chargeQuota(metadata.name!, status?.hard ?? {}, status?.used ?? {}, delta);
    if (!status?.used || !charge.ok) return;

    if (
      !(await call(() =>
        c.api.updateStatus(ResourceQuotas, {
          ...quota(),
          status: { ...status, used: charge.used },
        }),
      ))
    ) {
      return;
    }

    inFlight.add(object);
    await between();
    await c.run(pick(1, 100, 500));
    inFlight.delete(object);

    // If the server has crashed in between, the charge remains without an object.
    if (isWritten) await call(() => c.api.create<any>(type, object));
  };
  const remove = async () => {
    const [type, name] =
      pick<readonly [ResourceType, string]>(
        ...c.api.all(Pods).map((o) => [Pods, o.metadata.name!] as const),
        ...c.api.all(ConfigMaps).map((o) => [ConfigMaps, o.metadata.name!] as const),
      ) ?? [];
    if (type) await call(() => c.api.delete(type, name!, { namespace: "n" }));
  };
  const end = async () => {
    const pod = pick(...running());
    if (pod) {
      await call(() =>
        c.api.updateStatus(Pods, { ...pod, status: { phase: pick("Succeeded", "Failed") } }),
      );
    }
  };
  const rejections: (() => void)[] = [];
  const refuse = (verb: "update" | "watch", resource: string) => {
    let left = pick(1, 2);
    const stop = c.api.react(verb, resource, () => {
      if (left-- > 0) throw apiError("ServiceUnavailable", "not now");
      stop();
      return undefined;
    });
    rejections.push(stop);
  };
  /** A second manager that works until the end of the step. */
  let other: ReturnType<typeof startControllers> | undefined;
  const second = () => {
    other = startControllers([startResourceQuotaController], {}, c);
  };
  const steps: Record<string, () => unknown> = {
    admit: () => admit(pick<ResourceType>(Pods, ConfigMaps)),
    "admit while something goes": () => admit(Pods, pick(remove, end)),
    "admit while managers change": () => admit(Pods, second),
    remove,
    end,
    limit: () =>
      call(() =>
        c.api.patch(
          ResourceQuotas,
          "q",
          { type: "merge", body: { spec: { hard: limits(pick(2, 5, 9)) } } },
          { namespace: "n" },
        ),
      ),
    refuse: () => refuse("update", "resourcequotas"),
    drop: () => {
      refuse("watch", pick("pods", "configmaps", "resourcequotas"));
      c.api.disconnectWatches();
    },
    second,
  };
  const step = async () => {
    await steps[pick(...Object.keys(steps))]!();
    await c.run(1_500);
    other?.stop.abort();
  };
  const stopFaults = () => rejections.forEach((stop) => void stop());
  return { ...c, quota, actualUsage, reported, violations, step, admit, remove, stopFaults };
}

for (let seed = 1; seed <= 8; seed++) {
  test(`a quota's status never shows too little, and is exact in the end, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 60; i++) {
      await w.step();
      assert.deepEqual(w.violations, [], `step ${i}`);
    }
    w.stopFaults();
    await w.run(5_000);
    await w.admit(ConfigMaps, undefined, true);
    await w.remove();
    await w.run(5_000);
    assert.deepEqual(w.reported(w.quota()), w.actualUsage());
    // A charge that remains after a server's crash is only corrected when everything is counted
    // again.
    await w.admit(ConfigMaps, undefined, false);
    await w.run(310_000);
    assert.deepEqual(w.reported(w.quota()), w.actualUsage());
    assert.deepEqual(w.violations, []);
    assert.deepEqual(w.quota().status!.hard, w.quota().spec!.hard);
    w.stop.abort();
  });
}
