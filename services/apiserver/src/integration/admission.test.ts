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

describe("LimitRanger, ResourceQuota, PodSecurity and admission policies in a running server", () => {
  const harness = new Harness();
  let admin: Caller;
  before(async () => {
    await harness.start(1);
    admin = Caller.admin(harness);
  });
  after(() => harness.stop());

  const pod = (name: string, more: object = {}) => ({
    metadata: { name },
    spec: { containers: [{ name: "c", image: "i", ...more }] },
  });

  test("a LimitRange sets defaults and rejects pods, and a quota counts exactly even with many requests at once", async () => {
    const path = await createNamespace(admin, "limited");
    const limits = [
      {
        type: "Container",
        max: { cpu: "1" },
        default: { cpu: "200m" },
        defaultRequest: { cpu: "100m" },
      },
    ];
    assert.equal(
      (await admin.post(`${path}/limitranges`, { metadata: { name: "l" }, spec: { limits } }))
        .status,
      201,
    );
    const defaulted = await waitForReply(
      () => admin.post(`${path}/pods?dryRun=All`, pod("p")),
      ({ json }) => json.spec?.containers[0].resources.limits !== undefined,
    );
    assert.deepEqual(defaulted.json.spec.containers[0].resources, {
      limits: { cpu: "200m" },
      requests: { cpu: "100m" },
    });
    const refused = await admin.post(
      `${path}/pods`,
      pod("p", { resources: { limits: { cpu: "2" } } }),
    );
    assert.equal(
      refused.json.message,
      'pods "p" is forbidden: maximum cpu usage per Container is 1, but limit is 2',
    );

    const hard = { pods: "5", "requests.cpu": "10" };
    assert.equal(
      (await admin.post(`${path}/resourcequotas`, { metadata: { name: "q" }, spec: { hard } }))
        .status,
      201,
    );
    await admin.merge(`${path}/resourcequotas/q/status`, {
      status: { hard, used: { pods: "0", "requests.cpu": "0" } },
    });
    await waitForReply(
      () => admin.request(`${path}/resourcequotas/q`),
      ({ json }) => json.status.used !== undefined,
    );
    const replies = await Promise.all(
      Array.from({ length: 20 }, (_, i) => admin.post(`${path}/pods`, pod(`p${i}`))),
    );
    assert.equal(replies.filter(({ status }) => status === 201).length, 5);
    const [rejected] = replies.filter(({ status }) => status !== 201);
    assert.match(
      rejected!.json.message,
      /is forbidden: exceeded quota: q, requested: pods=1, used: pods=5, limited: pods=5$/,
    );
    const { json: quota } = await admin.request(`${path}/resourcequotas/q`);
    assert.deepEqual(quota.status.used, { pods: "5", "requests.cpu": "500m" });
    const duplicate = await admin.post(
      `${path}/pods`,
      pod(replies.find(({ status }) => status === 201)!.json.metadata.name),
    );
    assert.equal(duplicate.status, 403);
  });

  test("Pod Security applies the labels of the namespace", async () => {
    const path = await createNamespace(admin, "secure", {
      "pod-security.kubernetes.io/enforce": "baseline",
      "pod-security.kubernetes.io/warn": "restricted",
    });
    const refused = await admin.post(
      `${path}/pods`,
      pod("p", { securityContext: { privileged: true } }),
    );
    assert.equal(
      refused.json.message,
      'pods "p" is forbidden: violates PodSecurity "baseline:latest": privileged (container "c" must not set securityContext.privileged=true)',
    );
    const warned = await admin.post(`${path}/pods`, pod("p"));
    assert.equal(warned.status, 201, warned.text);
    assert.match(
      String(warned.headers["warning"]),
      /would violate PodSecurity \\"restricted:latest\\": allowPrivilegeEscalation != false/,
    );
  });

  test("a ValidatingAdmissionPolicy with parameters, and one with an invalid expression", async () => {
    const path = await createNamespace(admin, "policed");
    const rules = [
      {
        operations: ["CREATE", "UPDATE"],
        apiGroups: ["apps"],
        apiVersions: ["v1"],
        resources: ["deployments"],
      },
    ];
    const spec = {
      paramKind: { apiVersion: "v1", kind: "ConfigMap" },
      matchConstraints: { resourceRules: rules },
      validations: [
        {
          expression: "object.spec.replicas <= int(params.data.max)",
          messageExpression: "'at most ' + params.data.max",
        },
      ],
    };

    const policies = `${CONFIGURATIONS}/validatingadmissionpolicies`;
    assert.equal((await admin.post(policies, { metadata: { name: "few" }, spec })).status, 201);

    const binding = {
      policyName: "few",
      validationActions: ["Deny"],
      paramRef: { name: "limits", namespace: "policed", parameterNotFoundAction: "Deny" },
      matchResources: only("policed"),
    };
    assert.equal(
      (
        await admin.post(`${CONFIGURATIONS}/validatingadmissionpolicybindings`, {
          metadata: { name: "few" },
          spec: binding,
        })
      ).status,
      201,
    );
    await admin.post(`${path}/configmaps`, configMap("limits", { data: { max: "3" } }));

    const template = {
      metadata: { labels: { a: "b" } },
      spec: { containers: [{ name: "c", image: "i" }] },
    };
    const deployment = (replicas: number) => ({
      metadata: { name: "d" },
      spec: { replicas, selector: { matchLabels: { a: "b" } }, template },
    });
    const deployments = "/apis/apps/v1/namespaces/policed/deployments";

    const refused = await waitForReply(
      () => admin.post(`${deployments}?dryRun=All`, deployment(4)),
      ({ json }) => json.message?.includes("at most"),
    );
    assert.equal(
      refused.json.message,
      "deployments.apps \"d\" is forbidden: ValidatingAdmissionPolicy 'few' with binding 'few' denied request: at most 3",
    );
    assert.deepEqual([refused.status, refused.json.reason], [422, "Invalid"]);
    assert.equal((await admin.post(deployments, deployment(3))).status, 201);
    assert.equal((await admin.merge(`${deployments}/d`, { spec: { replicas: 9 } })).status, 422);

    const wrong = await admin.post(policies, {
      metadata: { name: "wrong" },
      spec: { ...spec, validations: [{ expression: "object." }] },
    });
    assert.equal(wrong.status, 422);
    assert.match(
      wrong.json.message,
      /spec.validations\[0\].expression: Invalid value: "object.": compilation failed: ERROR/,
    );
  });
});
