import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import {
  CONFIGURATIONS,
  configMap,
  createNamespace,
  only,
  waitForReply,
} from "./admission-helpers.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { HookServer, patch, type Review } from "./hook-server.ts";

const ALL = { operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] };

describe("admission webhooks of a running server", () => {
  const harness = new Harness();
  const hooks = new HookServer();
  let admin: Caller;
  before(async () => {
    await harness.start(1);
    await hooks.start(harness);
    admin = Caller.admin(harness);
  });
  after(() => {
    hooks.stop();
    harness.stop();
  });

  async function configure(
    kind: "Mutating" | "Validating",
    name: string,
    ...webhooks: object[]
  ): Promise<void> {
    const created = await admin.post(
      `${CONFIGURATIONS}/${kind.toLowerCase()}webhookconfigurations`,
      {
        metadata: { name },
        webhooks: webhooks.map((webhook) => ({
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
          rules: [ALL],
          timeoutSeconds: 30,
          ...webhook,
        })),
      },
    );
    assert.equal(created.status, 201, created.text);
  }
  const remove = (kind: "mutating" | "validating", name: string) =>
    admin.delete(`${CONFIGURATIONS}/${kind}webhookconfigurations/${name}`);

  test("a mutating webhook changes the object, and a validating one sees the change and rejects with its own message", async () => {
    const path = await createNamespace(admin, "hooked");
    hooks.handlers.set("/label", () =>
      patch({ op: "add", path: "/metadata/labels", value: { seen: "yes" } }),
    );
    hooks.handlers.set("/check", ({ object }: Review) =>
      object?.data?.forbidden
        ? { allowed: false, status: { message: "no such data", code: 422, reason: "Invalid" } }
        : {
            allowed: true,
            warnings: [`labels: ${JSON.stringify(object?.metadata?.labels)}`],
            auditAnnotations: { seen: "1" },
          },
    );
    await configure("Mutating", "label", {
      name: "label.example.com",
      clientConfig: hooks.clientConfig(harness, "/label"),
      ...only("hooked"),
    });
    await configure("Validating", "check", {
      name: "check.example.com",
      clientConfig: hooks.clientConfig(harness, "/check"),
      ...only("hooked"),
    });
    const created = await waitForReply(
      () => admin.post(`${path}/configmaps?dryRun=All`, configMap("c")),
      ({ json, headers }) =>
        json.metadata?.labels?.seen === "yes" && headers["warning"] !== undefined,
    );
    assert.deepEqual(created.json.metadata.labels, { seen: "yes" });
    assert.match(String(created.headers["warning"]), /labels: \{\\"seen\\":\\"yes\\"\}/);
    const refused = await admin.post(
      `${path}/configmaps`,
      configMap("c", { data: { forbidden: "1" } }),
    );
    assert.deepEqual(
      [refused.json.code, refused.json.reason, refused.json.message],
      [422, "Invalid", 'admission webhook "check.example.com" denied the request: no such data'],
    );
    const last = hooks.received.findLast(({ path }) => path === "/check")!.request;
    assert.equal(last.operation, "CREATE");
    assert.deepEqual(last.resource, { group: "", version: "v1", resource: "configmaps" });
    assert.deepEqual(last.kind, { group: "", version: "v1", kind: "ConfigMap" });
    assert.equal(last.userInfo.username, "kubernetes-admin");
    assert.equal(
      (
        await admin.post(
          "/api/v1/namespaces/default/configmaps",
          configMap("c", { data: { forbidden: "1" } }),
        )
      ).status,
      201,
    );

    assert.equal((await admin.post(`${path}/configmaps`, configMap("gone"))).status, 201);
    const patched = await admin.delete(`${path}/configmaps/gone`);
    assert.match(
      patched.json.message,
      /attempted to modify the object, which is not supported for this operation/,
    );
    hooks.handlers.set("/label", () => ({ allowed: true }));
    assert.equal((await admin.delete(`${path}/configmaps/gone`)).status, 200);
    const deletion = hooks.received.findLast(({ path }) => path === "/check")!.request;
    assert.deepEqual(
      [deletion.operation, deletion.object, deletion.oldObject.metadata.name],
      ["DELETE", null, "gone"],
    );
    await remove("mutating", "label");
    await remove("validating", "check");
  });

  test("if a webhook is unreachable, Fail rejects and Ignore continues, and a slow webhook gets its configured timeout", async () => {
    const path = await createNamespace(admin, "broken");
    const nowhere = { url: "https://127.0.0.1:1/x" };
    await configure("Validating", "broken", {
      name: "broken.example.com",
      clientConfig: nowhere,
      timeoutSeconds: 20,
      ...only("broken"),
    });
    const failed = await waitForReply(
      () => admin.post(`${path}/configmaps?dryRun=All`, configMap("c")),
      ({ status }) => status === 500,
    );
    assert.equal(
      failed.json.message,
      'Internal error occurred: failed calling webhook "broken.example.com": failed to call webhook: Post "https://127.0.0.1:1/x?timeout=20s": dial tcp 127.0.0.1:1: connect: connection refused',
    );
    await remove("validating", "broken");

    hooks.handlers.set(
      "/slow",
      () => new Promise((resolve) => setTimeout(resolve, 5_000, { allowed: true })),
    );
    const slow = {
      name: "slow.example.com",
      clientConfig: hooks.clientConfig(harness, "/slow"),
      timeoutSeconds: 1,
      ...only("broken"),
    };
    await configure("Validating", "slow", slow);
    const late = await waitForReply(
      () => admin.post(`${path}/configmaps?dryRun=All`, configMap("c")),
      ({ status }) => status === 500,
    );
    assert.match(
      late.json.message,
      /failed calling webhook "slow.example.com": .*context deadline exceeded/,
    );
    await remove("validating", "slow");

    await configure("Validating", "open", {
      name: "open.example.com",
      clientConfig: nowhere,
      failurePolicy: "Ignore",
      ...only("broken"),
    });
    const failedOpen = /fail_open_count\{name="open.example.com",type="validating"\} [1-9]/;
    await waitForReply(
      async () => {
        assert.equal(
          (await admin.post(`${path}/configmaps?dryRun=All`, configMap("c"))).status,
          201,
        );
        return (await admin.request("/metrics")).text;
      },
      (text) => failedOpen.test(text),
    );
    assert.match((await admin.request("/metrics")).text, failedOpen);
    assert.equal((await admin.post(`${path}/configmaps`, configMap("c"))).status, 201);
    await remove("validating", "open");
  });

  test("match conditions select requests by expression, and webhooks with side effects prevent dry runs", async () => {
    const path = await createNamespace(admin, "conditioned");
    hooks.handlers.set("/never", () => ({ allowed: false }));
    await configure("Validating", "conditioned", {
      name: "conditioned.example.com",
      clientConfig: hooks.clientConfig(harness, "/never"),
      matchConditions: [
        { name: "marked", expression: "'mark' in object.data && request.operation == 'CREATE'" },
        {
          name: "not-system",
          expression: "!authorizer.requestResource.check('escalate').allowed() || true",
        },
      ],
      ...only("conditioned"),
    });
    const refused = await waitForReply(
      () => admin.post(`${path}/configmaps`, configMap("c", { data: { mark: "x" } })),
      ({ status }) => status !== 201 && status !== 409,
    );
    assert.equal(
      refused.json.message,
      'admission webhook "conditioned.example.com" denied the request without explanation',
    );
    assert.equal((await admin.post(`${path}/configmaps`, configMap("d"))).status, 201);
    await remove("validating", "conditioned");

    const effects = {
      name: "effects.example.com",
      clientConfig: hooks.clientConfig(harness, "/never"),
      sideEffects: "NoneOnDryRun",
    };
    await configure("Validating", "effects", { ...effects, ...only("conditioned") });
    const dry = await waitForReply(
      () => admin.post(`${path}/configmaps?dryRun=All`, configMap("e")),
      ({ status }) => status !== 201,
    );
    assert.match(dry.json.message, /denied the request/);
    assert.equal(hooks.received.findLast(({ path }) => path === "/never")!.request.dryRun, true);
    await remove("validating", "effects");
  });

  test("a webhook is called again after a later one has changed the object", async () => {
    const path = await createNamespace(admin, "again");
    hooks.handlers.set("/count", ({ object }: Review) =>
      patch({
        op: "add",
        path: "/data/count",
        value: String(Object.keys(object.data).filter((key) => key !== "count").length),
      }),
    );
    hooks.handlers.set("/add", ({ object }: Review) =>
      object.data.added ? { allowed: true } : patch({ op: "add", path: "/data/added", value: "1" }),
    );

    const hook = (name: string, path: string, more: object = {}) => ({
      name,
      clientConfig: hooks.clientConfig(harness, path),
      ...only("again"),
      ...more,
    });
    await configure(
      "Mutating",
      "again",
      hook("a.example.com", "/count", { reinvocationPolicy: "IfNeeded" }),
      hook("b.example.com", "/add"),
    );

    const created = await waitForReply(
      () => admin.post(`${path}/configmaps?dryRun=All`, configMap("c")),
      ({ json }) => json.data?.added !== undefined,
    );
    assert.deepEqual(created.json.data, { a: "1", count: "2", added: "1" });
    await remove("mutating", "again");
  });

  test("webhooks get the Scale when a deployment is scaled, and may change it", async () => {
    const path = await createNamespace(admin, "scaled");
    const template = {
      metadata: { labels: { a: "b" } },
      spec: { containers: [{ name: "c", image: "i" }] },
    };
    const deployments = path.replace("/api/v1/", "/apis/apps/v1/").concat("/deployments");
    const spec = { replicas: 1, selector: { matchLabels: { a: "b" } }, template };
    assert.equal((await admin.post(deployments, { metadata: { name: "d" }, spec })).status, 201);

    hooks.handlers.set("/cap", ({ object }: Review) =>
      object.spec.replicas > 5
        ? patch({ op: "replace", path: "/spec/replicas", value: 5 })
        : { allowed: true },
    );
    hooks.handlers.set("/odd", ({ object }: Review) => ({
      allowed: object.spec.replicas !== 3,
      status: { message: "three is one too many" },
    }));

    const rules = [
      {
        operations: ["*"],
        apiGroups: ["apps"],
        apiVersions: ["v1"],
        resources: ["deployments/scale"],
      },
    ];
    await configure("Mutating", "cap", {
      name: "cap.example.com",
      clientConfig: hooks.clientConfig(harness, "/cap"),
      rules,
      ...only("scaled"),
    });
    await configure("Validating", "odd", {
      name: "odd.example.com",
      clientConfig: hooks.clientConfig(harness, "/odd"),
      rules,
      ...only("scaled"),
    });

    const scaled = await waitForReply(
      () => admin.merge(`${deployments}/d/scale`, { spec: { replicas: 9 } }),
      ({ json }) => json.spec?.replicas === 5 && hooks.received.some(({ path }) => path === "/odd"),
    );
    assert.equal(scaled.json.spec.replicas, 5, scaled.text);
    assert.equal((await admin.request(`${deployments}/d`)).json.spec.replicas, 5);
    assert.deepEqual((await admin.request(`${deployments}/d`)).json.spec.selector, {
      matchLabels: { a: "b" },
    });

    const { kind, resource, subResource, object, oldObject } = hooks.received.findLast(
      ({ path }) => path === "/odd",
    )!.request;
    assert.deepEqual(kind, { group: "autoscaling", version: "v1", kind: "Scale" });
    assert.deepEqual([resource.resource, subResource], ["deployments", "scale"]);
    assert.deepEqual(
      [object.kind, object.apiVersion, object.spec.replicas, oldObject.kind],
      ["Scale", "autoscaling/v1", 5, "Scale"],
    );

    const refused = await admin.merge(`${deployments}/d/scale`, { spec: { replicas: 3 } });
    assert.equal(
      refused.json.message,
      'admission webhook "odd.example.com" denied the request: three is one too many',
    );

    await remove("mutating", "cap");
    await remove("validating", "odd");
  });
});
