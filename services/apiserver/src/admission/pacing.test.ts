import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "@flotilla/api";
import type { AdmissionDeps } from "./plugins/index.ts";
import { mutatingAdmissionPolicies } from "./policies/mutating-admission-policy.ts";
import { validatingAdmissionPolicies } from "./policies/validating-admission-policy.ts";
import { admit, MemoryStore } from "./testing/fixture.ts";
import { mutatingWebhooks } from "./webhooks/mutating.ts";
import { validatingWebhooks } from "./webhooks/validating.ts";

const NAMES = ["a", "b", "c"];
const SLOW_FALSE = "authorizer.requestResource.check('get').allowed()";

const rules = [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
const matchConditions = [{ name: "slow", expression: SLOW_FALSE }];

function seedPolicy(type: "validating" | "mutating", spec: object, bindings = ["a"]): MemoryStore {
  const store = new MemoryStore().seed(`${type}admissionpolicies`, {
    metadata: { name: "p" },
    spec: { matchConstraints: { resourceRules: rules }, ...spec },
  });
  for (const name of bindings) {
    store.seed(`${type}admissionpolicybindings`, { metadata: { name }, spec: { policyName: "p" } });
  }
  return store;
}

function seedWebhooks(type: "validating" | "mutating"): MemoryStore {
  const webhooks = NAMES.map((name) => ({ name, rules, matchConditions }));
  const configuration = { metadata: { name: "w" }, webhooks };
  return new MemoryStore().seed(`${type}webhookconfigurations`, configuration);
}

const validations = NAMES.map(() => ({ expression: `!${SLOW_FALSE}` }));
const mutations = NAMES.map(() => ({
  patchType: "ApplyConfiguration",
  applyConfiguration: { expression: `${SLOW_FALSE} ? Object{} : Object{}` },
}));

for (const [what, createPlugin, store] of [
  ["validations", validatingAdmissionPolicies, seedPolicy("validating", { validations })],
  ["mutations", mutatingAdmissionPolicies, seedPolicy("mutating", { mutations })],
  [
    "validating bindings",
    validatingAdmissionPolicies,
    seedPolicy("validating", { matchConditions }, NAMES),
  ],
  [
    "mutating bindings",
    mutatingAdmissionPolicies,
    seedPolicy("mutating", { matchConditions }, NAMES),
  ],
  ["conditions of validating webhooks", validatingWebhooks, seedWebhooks("validating")],
  ["conditions of mutating webhooks", mutatingWebhooks, seedWebhooks("mutating")],
] as const) {
  test(`other requests are served between slow ${what}`, async () => {
    const order: string[] = [];
    let nowMs = 0;
    const authorize = () => {
      nowMs += 100;
      order.push("slow");
      setImmediate(() => order.push("other"));
      return { allowed: false, denied: false, reason: "" };
    };

    // No webhook is called, so the other dependencies aren't used.
    const plugin = createPlugin({
      store: store.seed("namespaces", { metadata: { name: "ns" } }),
      definitions: builtinDefinitions(),
      clock: { monotonic: () => nowMs },
      authorizer: { authorize },
    } as unknown as AdmissionDeps);
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "x", namespace: "ns" } };

    assert.equal(await admit(plugin, { resource: "pods" }, pod), "");
    assert.deepEqual(order, ["slow", "other", "slow", "other", "slow"]);
  });
}
