import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { Agent } from "node:https";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { connect } from "node:tls";
import { createCa, issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { eventually, until } from "@flotilla/testing";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived"],
  rules: [
    { level: "None", nonResourceURLs: ["/readyz*"] },
    {
      level: "RequestResponse",
      resources: [{ group: "", resources: ["configmaps"] }],
      verbs: ["create"],
    },
    { level: "Metadata" },
  ],
};

describe("an API server in operation", () => {
  const harness = new Harness({
    flags: (dir) => [
      `--audit-policy-file=${join(dir, "policy.json")}`,
      `--audit-log-path=${join(dir, "audit.log")}`,
      "--max-requests-inflight=40",
      "--max-mutating-requests-inflight=20",
      "--shutdown-delay-duration=3s",
    ],
  });
  let rest: Rest;
  let jane: Rest;
  before(async () => {
    writeFileSync(join(harness.dir, "policy.json"), JSON.stringify(POLICY));
    await harness.start(1);
    rest = new Rest(harness);
    jane = new Rest(harness, "jane");
  });
  after(() => {
    rest?.close();
    jane?.close();
    harness.stop();
  });

  const audited = () =>
    readFileSync(join(harness.dir, "audit.log"), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));

  test("a timeout that is not a duration is rejected", async () => {
    const { status, body } = await rest.call("GET", `${PATH}?timeout=soon`);
    assert.deepEqual(
      [status, body.message],
      [400, 'invalid timeout specified in the request URL - time: invalid duration "soon"'],
    );
    for (const timeout of ["0s", "3m", ""]) {
      assert.equal((await rest.call("GET", `/version?timeout=${timeout}`)).status, 200);
    }
  });

  test("a request for an unsupported response format is rejected", async () => {
    const as = (kind: string) => ({
      headers: { accept: `application/json;as=${kind};g=meta.k8s.io;v=v1` },
    });
    const list = await rest.call("GET", PATH, undefined, as("PartialObjectMetadata"));
    const problem =
      "you requested PartialObjectMetadata, but the requested object is a list (*v1.ConfigMapList)";
    assert.deepEqual(
      [list.status, list.body.reason, list.body.message],
      [406, "NotAcceptable", problem],
    );

    assert.equal(
      (await rest.call("GET", PATH, undefined, as("PartialObjectMetadataList"))).status,
      200,
    );
    assert.equal(
      (
        await rest.call(
          "GET",
          "/api/v1/namespaces/default",
          undefined,
          as("PartialObjectMetadataList"),
        )
      ).status,
      406,
    );

    assert.equal((await rest.call("HEAD", PATH)).status, 405);
    assert.equal((await rest.call("HEAD", "/healthz")).status, 200);
  });

  test("a client can use its connection again after a request that was rejected before its body was read", async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const admin = Caller.admin(harness);
    const connections = new Set<unknown>();
    agent.on("free", (connection) => connections.add(connection));
    for (let i = 0; i < 2; i++) {
      const headers = { accept: "text/html" };
      const { status } = await admin.request(PATH, {
        method: "POST",
        body: { data: { a: "x".repeat(100_000) } },
        headers,
        agent,
      });
      assert.equal(status, 406);
    }
    agent.destroy();
    assert.equal(connections.size, 1);
  });

  test("audit events follow the policy, and have the ID that the response contains", async () => {
    const created = await rest.call("POST", PATH, { metadata: { name: "a" }, data: { x: "1" } });
    const refused = await jane.call("GET", `${PATH}/a`);
    const impersonated = await rest.call("GET", `${PATH}/a`, undefined, {
      headers: { "impersonate-user": "jane", "audit-id": "my-own" },
    });
    const nobody = await rest.call("GET", `${PATH}/a`, undefined, {
      headers: { authorization: "Bearer wrong" },
    });

    const byId = (id: unknown) => audited().find(({ auditID }) => auditID === id);
    const create = byId(created.headers["audit-id"]);
    assert.equal(create.level, "RequestResponse");
    assert.deepEqual(create.requestObject.data, { x: "1" });
    assert.equal(create.responseObject.metadata.uid, created.body.metadata.uid);
    assert.equal(create.user.username, "kubernetes-admin");
    assert.deepEqual(create.annotations["authorization.k8s.io/decision"], "allow");

    const forbidden = byId(refused.headers["audit-id"]);
    assert.deepEqual(
      [forbidden.user.username, forbidden.responseStatus.code, forbidden.requestObject],
      ["jane", 403, undefined],
    );

    assert.equal(impersonated.headers["audit-id"], "my-own");
    assert.equal(byId("my-own").impersonatedUser.username, "jane");
    assert.equal(nobody.status, 200, "a certificate takes precedence over a token");
    assert.ok(!audited().some(({ requestURI }) => requestURI.startsWith("/readyz")));
  });

  test("a user who sends too many requests doesn't starve another", async () => {
    const { body } = await rest.call("GET", "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas");
    const reply = await jane.call("GET", `${PATH}/a`);
    assert.ok(
      "x-kubernetes-pf-flowschema-uid" in reply.headers,
      "the response names its FlowSchema",
    );
    const schema = (body.items ?? []).find(
      ({ metadata }: any) => metadata.name === "global-default",
    );
    assert.equal(reply.headers["x-kubernetes-pf-flowschema-uid"], schema.metadata.uid);
    const as = (user: string) => ({ headers: { "impersonate-user": user } });
    const flood = Array.from({ length: 600 }, () =>
      rest.call("GET", "/version", undefined, as("flood")),
    );
    const calm = await Promise.all(
      Array.from({ length: 5 }, () => rest.call("GET", "/version", undefined, as("calm"))),
    );
    assert.deepEqual(
      calm.map(({ status }) => status),
      [200, 200, 200, 200, 200],
    );
    const codes = new Set((await Promise.all(flood)).map(({ status }) => status));
    for (const code of codes) assert.ok(code === 200 || code === 429, `${code}`);
  });

  test("a flow schema's condition reports whether its level exists, mandatory objects can't be changed, and the queues can be inspected", async () => {
    const group = "/apis/flowcontrol.apiserver.k8s.io/v1";
    const rules = [
      {
        subjects: [{ kind: "User", user: { name: "x" } }],
        nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/x"] }],
      },
    ];
    const spec = { matchingPrecedence: 77, priorityLevelConfiguration: { name: "late" }, rules };
    assert.equal(
      (await rest.call("POST", `${group}/flowschemas`, { metadata: { name: "mine" }, spec }))
        .status,
      201,
    );
    const dangling = async (name: string, expected: string) => {
      const found = await eventually(`${name} is dangling: ${expected}`, async () => {
        const { body } = await rest.call("GET", `${group}/flowschemas/${name}`);
        return body.status.conditions?.find(
          ({ type, status }: any) => type === "Dangling" && status === expected,
        );
      });
      return [found.status, found.reason, found.message];
    };
    const references =
      'This FlowSchema references the PriorityLevelConfiguration object named "late"';
    assert.deepEqual(await dangling("mine", "True"), [
      "True",
      "NotFound",
      `${references} but there is no such object`,
    ]);
    const level = {
      type: "Limited",
      limited: { nominalConcurrencyShares: 1, limitResponse: { type: "Reject" } },
    };
    await rest.call("POST", `${group}/prioritylevelconfigurations`, {
      metadata: { name: "late" },
      spec: level,
    });
    assert.deepEqual(await dangling("mine", "False"), [
      "False",
      "Found",
      `${references} and it exists`,
    ]);
    assert.equal((await dangling("exempt", "False"))[0], "False");
    await rest.call("DELETE", `${group}/prioritylevelconfigurations/late`);
    assert.equal((await dangling("mine", "True"))[1], "NotFound");

    const wrong = {
      ...spec,
      rules: [
        {
          subjects: [{ kind: "User", user: {} }],
          nonResourceRules: [{ verbs: ["peek"], nonResourceURLs: ["x*y"] }],
        },
      ],
    };
    const refused = await rest.call("POST", `${group}/flowschemas`, {
      metadata: { name: "wrong" },
      spec: wrong,
    });
    assert.equal(refused.status, 422);
    assert.deepEqual(
      refused.body.details.causes.map(({ field }: any) => field),
      ["user.name", "nonResourceRules[0].verbs", "nonResourceRules[0].nonResourceURLs[0]"].map(
        (field) =>
          field.startsWith("user")
            ? `spec.rules[0].subjects[0].${field}`
            : `spec.rules[0].${field}`,
      ),
    );
    const { body: exempt } = await rest.call("GET", `${group}/flowschemas/exempt`);
    const changed = await rest.call("PUT", `${group}/flowschemas/exempt`, {
      ...exempt,
      spec: { ...exempt.spec, rules: [] },
    });
    assert.match(changed.body.message, /spec of 'exempt' must equal the fixed value/);

    const page = await rest.call("GET", "/debug/api_priority_and_fairness/dump_priority_levels");
    assert.match(
      String(page.body),
      /^PriorityLevelName, +ActiveQueues,[\s\S]*\nglobal-default, +\d+,/,
    );
    assert.equal(
      (await jane.call("GET", "/debug/api_priority_and_fairness/dump_requests")).status,
      403,
    );
  });

  test("new connections get a renewed certificate without a restart", async () => {
    const file = (name: string) => join(harness.dir, name);
    const issuer = {
      cert: readFileSync(file("ca.crt"), "utf8"),
      key: readFileSync(file("ca.key"), "utf8"),
    };

    const fingerprint = () =>
      new Promise<string>((resolve, reject) => {
        const socket = connect(
          { host: "127.0.0.1", port: harness.port(0), ca: issuer.cert },
          () => {
            resolve(socket.getPeerCertificate().fingerprint256);
            socket.destroy();
          },
        );
        socket.on("error", reject);
      });

    const before = await fingerprint();
    const env = { nowMs: Date.now(), random: systemRandom };
    const names = {
      subject: { commonName: "kube-apiserver" },
      usages: ["server" as const],
      altNames: ["localhost", "127.0.0.1"],
    };
    const renewed = issue(issuer, names, env);
    writeFileSync(file("apiserver.crt"), renewed.cert);
    writeFileSync(file("apiserver.key"), renewed.key);

    await eventually(
      "the renewed certificate is served",
      async () => (await fingerprint()) !== before,
    );
    assert.equal((await rest.call("GET", "/version")).status, 200, "open connections stay");
  });

  test("an open connection is unauthorized while its CA is missing from --client-ca-file", async () => {
    const file = join(harness.dir, "ca.crt");
    const trusted = readFileSync(file, "utf8");
    const hasStatus = (status: number) => async () =>
      (await rest.call("GET", PATH)).status === status;

    writeFileSync(file, createCa("other", { nowMs: Date.now(), random: systemRandom }).cert);
    try {
      await eventually("the certificate is rejected", hasStatus(401));
    } finally {
      writeFileSync(file, trusted);
    }
    await eventually("it is accepted again", hasStatus(200));
  });

  test("on shutdown the server fails readiness, stops listening, and waits for its watches", async () => {
    const startMs = performance.now();
    const watch = rest.watch(`${PATH}?watch=1&timeoutSeconds=5`, () => false);
    await new Promise((resolve) => setTimeout(resolve, 200));
    const stopped = harness.kill(0, "SIGTERM");
    let ready = 200;
    while (ready === 200) ready = (await rest.call("GET", "/readyz")).status;
    assert.equal(ready, 500);

    await until(() =>
      rest.call("GET", "/version").then(
        () => false,
        ({ code }) => code === "ECONNREFUSED",
      ),
    );
    await watch;
    assert.ok(performance.now() - startMs > 4900, "the watch lasts until its own timeout");
    await stopped;
    assert.equal(harness.exitCode(0), 0);
  });
});
