import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { podChaos } from "@flotilla/chaos-experiment";
import type { Control, RequestDeps } from "@flotilla/chaos-runner";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { ActiveFault, Fault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { FaultController } from "./controller.ts";
import { CHAOS_TYPES, PAUSE } from "./types.ts";

const NAMESPACE = "default";
const PodChaos = CHAOS_TYPES.get("PodChaos")!;

/**
 * The fake API server takes the status of custom resources only as a subresource, and faults have
 * none.
 */
class FakeApi extends FakeApiClient {
  override patch: FakeApiClient["patch"] = (type, name, patch, options) =>
    super.patch(type, name, patch, {
      ...options,
      ...("status" in (patch.body as object) ? { subresource: "status" } : {}),
    });
}

/**
 * Makes two pods fail at the same time. `active` has the faults that flotillad holds, and `stopped`
 * those that a user has healed.
 */
async function failTwoPods(more: object = {}, annotations: Record<string, string> = {}) {
  const clock = new FakeClock();
  const api = new FakeApi(clock);

  const active = new Map<string, ActiveFault>();
  const stopped = new Set<string>();
  let injected = 0;
  const rejection = { message: "" };

  const control = {
    status: async () => ({ nodes: [], components: [] }),
    inject: async (fault: Fault) => {
      if (rejection.message) throw new Error(rejection.message);
      const id = String(injected++);
      const found = {
        id,
        fault,
        owner: "",
        sinceMs: 0,
        expiresMs: 0,
        hits: 1,
        effect: "paused it",
      };
      active.set(id, found);
      return found;
    },
    renew: async (id: string) => (stopped.has(id) ? "healed" : active.get(id)!),
    healOwned: async (owner: string) => void (owner === "PodChaos default/fail" && active.clear()),
    heal: async (id: string) => {
      const fault = active.get(id);
      active.delete(id);
      return fault;
    },
  } as unknown as Control;

  active.set("old", { id: "old" } as ActiveFault); // left by a controller that crashed
  for (const name of ["a", "b"]) {
    const spec = { nodeName: "worker1", containers: [{ name: "c", image: "i" }] };
    api.seed(Pods, {
      metadata: { name, namespace: NAMESPACE, labels: { app: "web" } },
      spec,
      status: { phase: "Running" },
    } as Pod);
  }

  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    api,
    control,
    requests: {} as RequestDeps,
  };
  const informers = createInformerFactory({ client: api, ...deps });
  const events = createEventRecorder(
    { client: api, clock, log: silentLogger },
    { component: "test" },
  );
  const abortController = new AbortController();
  new FaultController(podChaos, PodChaos, { ...deps, informers, events }).start(
    abortController.signal,
  );
  informers.start(abortController.signal);

  const spec = { action: "pod-failure", mode: "all", selector: {}, gracePeriod: 0, ...more };
  await api.create(PodChaos, {
    metadata: { name: "fail", namespace: NAMESPACE, annotations },
    spec,
  });
  await clock.advanceAsync(3000);

  const pause = async (value: string | null) => {
    await api.patch(
      PodChaos,
      "fail",
      { type: "merge", body: { metadata: { annotations: { [PAUSE]: value } } } },
      { namespace: NAMESPACE },
    );
    await clock.advanceAsync(3000);
  };

  const status = async () => {
    const { conditions, experiment } = (await api.get(PodChaos, "fail", { namespace: NAMESPACE }))
      .status!;
    return {
      conditions: conditions.filter(({ status }) => status === "True").map(({ type }) => type),
      records: experiment.containerRecords!,
    };
  };

  return {
    clock,
    api,
    active,
    stopped,
    abortController,
    rejection,
    pause,
    status,
    injected: () => injected,
  };
}

test("each target of a fault is hit once, and all are healed when the object is deleted", async () => {
  const { clock, api, active, abortController, injected } = await failTwoPods();
  assert.equal(active.size, 2);
  assert.equal(injected(), 2);
  await api.delete(PodChaos, "fail", { namespace: NAMESPACE });
  await clock.advanceAsync(3000);
  assert.equal(active.size, 0);
  abortController.abort();
});

test("a fault that a user has healed pauses its object", async () => {
  const { clock, api, active, stopped, abortController, injected } = await failTwoPods();
  for (const id of active.keys()) stopped.add(id);
  active.clear();
  await clock.advanceAsync(3000);
  assert.equal(
    (await api.get(PodChaos, "fail", { namespace: NAMESPACE })).metadata.annotations?.[PAUSE],
    "true",
  );
  assert.equal(injected(), 2);
  abortController.abort();
});

test("a container that the pods don't have is an error, even if they have the others", async () => {
  const { clock, api, abortController, injected } = await failTwoPods({
    containerNames: ["c", "cc"],
  });
  await clock.advanceAsync(3000);
  assert.equal(injected(), 0);
  assert.match(
    api.all(Events).find(({ type }) => type === "Warning")?.message ?? "",
    /default\/[ab] has no container "cc"; it has c$/,
  );
  abortController.abort();
});

test("a fault that is created paused is injected when it is resumed", async () => {
  const { active, abortController, pause, status } = await failTwoPods({}, { [PAUSE]: "true" });
  assert.deepEqual((await status()).conditions, ["Selected", "AllRecovered", "Paused"]);
  await pause(null);
  assert.deepEqual((await status()).conditions, ["Selected", "AllInjected"]);
  assert.equal(active.size, 2);
  abortController.abort();
});

test("a resumed fault hits the same pod, even if the selector doesn't find it any more", async () => {
  const { api, active, abortController, pause, status } = await failTwoPods({
    mode: "one",
    selector: { labelSelectors: { app: "web" } },
  });
  const before = [...active.values()].map(({ fault }) => fault);
  await pause("true");
  const name = (await status()).records[0]!.id.split("/")[1]!;
  await api.patch(
    Pods,
    name,
    { type: "merge", body: { metadata: { labels: { app: "other" } } } },
    { namespace: NAMESPACE },
  );
  await pause(null);
  assert.deepEqual(
    [...active.values()].map(({ fault }) => fault),
    before,
  );
  const { phase, injectedCount, recoveredCount } = (await status()).records[0]!;
  assert.deepEqual([phase, injectedCount, recoveredCount], ["Injected", 2, 1]);
  abortController.abort();
});

test("a pod that was deleted is no longer reported as injected", async () => {
  const { clock, api, active, abortController, status } = await failTwoPods();
  await api.delete(Pods, "a", { namespace: NAMESPACE, gracePeriodSeconds: 0 });
  await clock.advanceAsync(3000);
  assert.deepEqual((await status()).records.map(({ id, phase }) => `${id} ${phase}`).sort(), [
    "default/a Not Injected",
    "default/b Injected",
  ]);
  assert.equal(active.size, 1);
  abortController.abort();
});

test("a rejected fault is recorded once, and retried until it succeeds", async () => {
  const { clock, abortController, rejection, pause, status } = await failTwoPods(
    {},
    { [PAUSE]: "true" },
  );
  rejection.message = "it has another fault";
  await pause(null);
  const { conditions, records } = await status();
  assert.ok(!conditions.includes("AllInjected"));
  assert.deepEqual(
    records[0]!.events.map(({ message }) => message),
    ["it has another fault"],
  );
  rejection.message = "";
  await clock.advanceAsync(3000);
  assert.ok((await status()).conditions.includes("AllInjected"));
  abortController.abort();
});
