import assert from "node:assert/strict";
import { test } from "node:test";
import type { ApiError } from "@flotilla/api";
import { serverFixture } from "../registry/testing/fixture.ts";
import type { Call } from "../request/call.ts";
import { resourcePrefix } from "../storage/keys.ts";
import { evictPod } from "./eviction.ts";

const NAMES = ["a", "b", "c", "d"];

function fixture(budget: object, status: object) {
  const { ctx, store } = serverFixture();
  const pod = (name: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "ns", uid: name, labels: { app: "web" } },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name: "c", image: "i" }] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  });

  store.seed("pods", ...NAMES.map(pod));
  store.seed("poddisruptionbudgets", {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web", namespace: "ns", generation: 1 },
    spec: { selector: { matchLabels: { app: "web" } }, ...budget },
    status: { observedGeneration: 1, ...status },
  });

  const pods = ctx.definitions.get("", "v1", "pods");
  const evict = async (name: string, query = "") => {
    const body = JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
    const call = {
      info: {
        verb: "create",
        apiGroup: "",
        apiVersion: "v1",
        resource: "pods",
        namespace: "ns",
        name,
        subresource: "eviction",
      },
      query: new URLSearchParams(query),
      user: { name: "jane", groups: [] },
      userAgent: "test",
      warnings: [],
      annotations: {},
      body: async () => Buffer.from(body),
    } as unknown as Call;
    return evictPod(ctx, call, pods).then(
      () => "evicted",
      (error: ApiError) => `${error.status.code} ${error.status.details?.causes?.[0]?.message}`,
    );
  };

  const left = () =>
    [...store.cache("pods").scan(resourcePrefix("pods"))].filter(
      ({ object }) => !object.metadata.deletionTimestamp,
    ).length;
  return { evict, left, ctx };
}

test("of several concurrent evictions, only as many succeed as the budget allows", async () => {
  const { evict, left } = fixture(
    { minAvailable: 2 },
    { disruptionsAllowed: 2, currentHealthy: 4, desiredHealthy: 2, expectedPods: 4 },
  );
  const responses = await Promise.all(NAMES.map((name) => evict(name)));
  assert.deepEqual(responses.filter((response) => response === "evicted").length, 2);
  assert.match(
    responses.find((response) => response !== "evicted")!,
    /^429 The disruption budget web/,
  );
  assert.equal(left(), 2);
});

test("a dry run consumes no disruption, and reports whether the budget allows the eviction", async () => {
  const allowed = fixture({}, { disruptionsAllowed: 1, currentHealthy: 4, desiredHealthy: 3 });
  assert.deepEqual(
    [await allowed.evict("a", "dryRun=All"), await allowed.evict("b", "dryRun=All")],
    ["evicted", "evicted"],
  );
  assert.equal(allowed.left(), 4);
  const refused = fixture({}, { disruptionsAllowed: 0, currentHealthy: 4, desiredHealthy: 4 });
  assert.equal(
    await refused.evict("a", "dryRun=All"),
    "429 The disruption budget web needs 4 healthy pods and has 4 currently",
  );
});

test("admission sees the eviction, not the deletion", async () => {
  const { evict, ctx } = fixture(
    {},
    { disruptionsAllowed: 1, currentHealthy: 4, desiredHealthy: 3 },
  );
  const seen: string[] = [];
  ctx.admission.validate = async ({ operation, subresource }) =>
    void seen.push(`${operation} ${subresource}`);
  assert.equal(await evict("a"), "evicted");
  assert.deepEqual(seen, ["CREATE eviction"]);
});
