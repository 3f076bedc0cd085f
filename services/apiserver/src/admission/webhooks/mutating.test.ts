import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, type KubeObject } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { Registry } from "prom-client";
import type { Authorizer } from "../../authz/authorizer.ts";
import type { RequestStats } from "../../request/call.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { MemoryStore } from "../../storage/testing/memory-store.ts";
import { createAdmission } from "../admission.ts";
import type { AdmissionAttributes } from "../plugin.ts";
import { attributesFor } from "../testing/fixture.ts";
import type { Webhook } from "./hooks.ts";
import { WebhookMetrics } from "./metrics.ts";
import { mutatingWebhooks } from "./mutating.ts";

const definitions = builtinDefinitions();

/**
 * Counts the calls to a webhook that matches all pod operations, during the admission of one
 * request.
 */
async function calls(
  operation: AdmissionAttributes["operation"],
  subresource: string,
  stats?: RequestStats,
  overrides: Partial<Webhook> = {},
): Promise<number> {
  const clock = new FakeClock();
  const rule = {
    operations: ["*"],
    apiGroups: ["*"],
    apiVersions: ["*"],
    resources: ["pods", "pods/*"],
  };
  const hook = {
    name: "h.example.com",
    clientConfig: { url: "https://h" },
    rules: [rule],
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    ...overrides,
  };
  const store = new MemoryStore().seed("mutatingwebhookconfigurations", {
    metadata: { name: "h" },
    webhooks: [hook],
  } as KubeObject);

  let count = 0;
  const webhooks = {
    post: async (_: unknown, { request }: { request: { uid: string } }) => {
      count++;
      clock.advance(250);
      return {
        kind: "AdmissionReview",
        apiVersion: "admission.k8s.io/v1",
        response: { uid: request.uid, allowed: true },
      };
    },
  };

  const deps = { clock, random: seededRandom(1), log: silentLogger, definitions };
  const authorizer: Authorizer = {
    authorize: () => ({ allowed: true, reason: "" }),
    rulesFor: () => [],
  };
  const admission = createAdmission([
    mutatingWebhooks({
      ...deps,
      authorizer,
      webhooks: webhooks as never,
      webhookMetrics: new WebhookMetrics(new Registry()),
      store: store as unknown as EtcdStore,
    }),
  ]);

  const attributes = {
    ...attributesFor({ resource: "pods", operation, subresource, name: "web" }),
    stats,
  };
  const object = { kind: "Pod", apiVersion: "v1", metadata: { name: "web" } };
  if (operation !== "DELETE") await admission.mutate(attributes, object, undefined);
  await admission.validate(
    attributes,
    operation === "DELETE" ? undefined : object,
    operation === "DELETE" ? object : undefined,
  );
  return count;
}

test("each request calls a webhook once, whether it writes a pod, evicts it or deletes it", async () => {
  assert.deepEqual(
    [await calls("CREATE", ""), await calls("CREATE", "eviction"), await calls("DELETE", "")],
    [1, 1, 1],
  );
});

test("the time of a webhook is reported, so that the latency SLI can exclude it", async () => {
  const stats = { waitedMs: 0, isThrottled: false };
  await calls("CREATE", "", stats);
  assert.equal(stats.waitedMs, 250);
});

test("failurePolicy Ignore skips a failed match condition, unless it exceeds a limit", async () => {
  const create = (expression: string) =>
    calls("CREATE", "", undefined, {
      failurePolicy: "Ignore",
      matchConditions: [{ name: "c", expression }],
    });

  assert.equal(await create("object.nope == 1"), 0);
  await assert.rejects(
    create("lists.range(70).all(i, !''.matches(string(i) + '.{1000}'))"),
    /forbidden: .*Flotilla's own cost limit/,
  );
});
