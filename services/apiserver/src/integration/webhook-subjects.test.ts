import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, beforeEach, describe, test } from "node:test";
import { CONFIGURATIONS, configMap, createNamespace, waitForReply } from "./admission-helpers.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { HookServer, patch } from "./hook-server.ts";

const NS = "/api/v1/namespaces/ns";
const AUTHORIZATION = "/apis/authorization.k8s.io/v1";
const ALL = { operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*/*"] };
const REVIEW = {
  spec: {
    user: "jane",
    resourceAttributes: { verb: "get", resource: "pods", namespace: "missing" },
  },
};
const POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived"],
  rules: [{ level: "Request", resources: [{ resources: ["configmaps"] }] }, { level: "Metadata" }],
};

describe("admission webhook requests and responses", () => {
  const harness = new Harness({
    flags: (dir) => [`--audit-policy-file=${dir}/policy.json`, `--audit-log-path=${dir}/audit.log`],
  });
  const hooks = new HookServer();
  let admin: Caller;
  const seenBy = (hook: string) => hooks.received.findLast(({ path }) => path === hook)?.request;
  const patching = (...operations: object[]) =>
    hooks.handlers.set("/mutating", () => patch(...operations));
  const reset = () => {
    hooks.received.length = 0;
    for (const path of ["/mutating", "/validating"]) {
      hooks.handlers.set(path, () => ({ allowed: true }));
    }
  };
  const configure = async (resource: string, object: object) =>
    assert.equal(
      (await admin.post(`${CONFIGURATIONS}/${resource}`, { metadata: { name: "all" }, ...object }))
        .status,
      201,
    );

  before(async () => {
    writeFileSync(join(harness.dir, "policy.json"), JSON.stringify(POLICY));
    await harness.start(1);
    await hooks.start(harness);
    admin = Caller.admin(harness);
    await createNamespace(admin, "ns");
    reset();

    // This policy would reject all reviews if policies applied to them.
    const matchConstraints = {
      resourceRules: [{ ...ALL, apiGroups: ["authorization.k8s.io", "authentication.k8s.io"] }],
    };
    await configure("validatingadmissionpolicies", {
      spec: { matchConstraints, validations: [{ expression: "false" }] },
    });
    await configure("validatingadmissionpolicybindings", {
      spec: { policyName: "all", validationActions: ["Deny"] },
    });

    const matchConditions = [
      { name: "admin", expression: "request.userInfo.username == 'kubernetes-admin'" },
    ];
    const hook = {
      name: "a.example.com",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      rules: [ALL],
      timeoutSeconds: 30,
      matchConditions,
    };
    for (const kind of ["mutating", "validating"]) {
      await configure(`${kind}webhookconfigurations`, {
        webhooks: [{ ...hook, clientConfig: hooks.clientConfig(harness, `/${kind}`) }],
      });
    }

    await waitForReply(
      () => admin.post(`${NS}/configmaps?dryRun=All`, configMap("c")),
      () => !!seenBy("/mutating") && !!seenBy("/validating"),
    );
  });
  beforeEach(reset);
  after(() => {
    hooks.stop();
    harness.stop();
  });

  test("webhooks may change or reject a review, but policies and a missing namespace don't matter", async () => {
    patching({ op: "add", path: "/spec/groups", value: ["system:masters"] });
    const local = await admin.post(
      `${AUTHORIZATION}/namespaces/missing/localsubjectaccessreviews`,
      REVIEW,
    );
    assert.equal(local.json.status.allowed, true, local.text);
    reset();
    hooks.handlers.set("/validating", () => ({ allowed: false }));
    const token = await admin.post("/apis/authentication.k8s.io/v1/tokenreviews", {
      spec: { token: "t" },
    });
    assert.match(token.json.message, /^admission webhook "a.example.com" denied the request/);
  });

  test("a mutating webhook sees a token request as it was sent, and a validating one sees it completed", async () => {
    patching(
      { op: "replace", path: "/spec/expirationSeconds", value: 700 },
      { op: "replace", path: "/spec/audiences", value: [] },
    );
    const created = await admin.post(`${NS}/serviceaccounts/default/token`, {
      spec: { expirationSeconds: 5 },
    });
    assert.equal(created.json.spec?.expirationSeconds, 700, created.text);
    assert.deepEqual(seenBy("/mutating")!.object.spec, {
      audiences: null,
      expirationSeconds: 5,
      boundObjectRef: null,
    });
    const { metadata, spec } = seenBy("/validating")!.object;
    assert.deepEqual(
      [metadata.name, metadata.managedFields[0].subresource, spec.audiences],
      ["default", "token", created.json.spec.audiences],
    );
  });

  test("a webhook may choose the node of a binding, and the options of an eviction", async () => {
    await admin.post(`${NS}/pods`, {
      metadata: { name: "p" },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
    patching({ op: "add", path: "/target/name", value: "n" });
    assert.equal(
      (await admin.post(`${NS}/pods/p/binding`, { metadata: { name: "p" }, target: {} })).status,
      201,
    );
    patching({ op: "add", path: "/deleteOptions", value: { gracePeriodSeconds: 7 } });
    await admin.post(`${NS}/pods/p/eviction`, {
      apiVersion: "policy/v1beta1",
      kind: "Eviction",
      metadata: { name: "p" },
    });
    assert.equal(seenBy("/mutating")!.object.apiVersion, "policy/v1");
    const { metadata, spec } = (await admin.request(`${NS}/pods/p`)).json;
    assert.deepEqual([spec.nodeName, metadata.deletionGracePeriodSeconds], ["n", 7]);
  });

  test("malformed managedFields from a webhook are replaced by the earlier ones", async () => {
    patching({ op: "replace", path: "/metadata/managedFields/0/operation", value: "Other" });
    const created = await admin.post(`${NS}/configmaps`, configMap("managed"));
    assert.equal(created.json.metadata.managedFields[0].operation, "Update");
    assert.match(
      String(created.headers["warning"]),
      /managedFields was in an invalid state after admission.*operation must be/,
    );
  });

  test("a Namespace is its own request.namespace, unless its name is generated", async () => {
    await admin.post("/api/v1/namespaces", { metadata: { name: "named" } });
    assert.equal(seenBy("/validating")!.namespace, "named");
    const created = await admin.post("/api/v1/namespaces", { metadata: { generateName: "some-" } });
    assert.deepEqual(
      [seenBy("/validating")!.name, seenBy("/validating")!.namespace],
      [created.json.metadata.name, undefined],
    );
  });

  test("the audit log names the webhook that changed an object, and has its patch only where it has bodies", async () => {
    const operation = { op: "add", path: "/metadata/labels", value: { a: "b" } };
    patching(operation);

    const readAnnotations = async (resource: string) => {
      const id = String(
        (await admin.post(`${NS}/${resource}`, { metadata: { name: "audited" } })).headers[
          "audit-id"
        ],
      );
      const read = async () =>
        readFileSync(join(harness.dir, "audit.log"), "utf8")
          .split("\n")
          .slice(0, -1)
          .find((line) => line.includes(id));
      const { annotations } = JSON.parse((await waitForReply(read, Boolean))!);
      return ["mutation", "patch"].map((kind) =>
        JSON.parse(annotations[`${kind}.webhook.admission.k8s.io/round_0_index_0`] ?? "null"),
      );
    };

    const names = { configuration: "all", webhook: "a.example.com" };
    assert.deepEqual(await readAnnotations("configmaps"), [
      { ...names, mutated: true },
      { ...names, patch: [operation], patchType: "JSONPatch" },
    ]);
    assert.deepEqual(await readAnnotations("secrets"), [{ ...names, mutated: true }, null]);
  });
});
