import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import { createAdmission } from "../admission/admission.ts";
import { mutatingAdmissionPolicies } from "../admission/policies/mutating-admission-policy.ts";
import { validatingAdmissionPolicies } from "../admission/policies/validating-admission-policy.ts";
import { MemoryStore } from "../admission/testing/fixture.ts";
import { type Authorizer, alwaysAllow } from "../authz/authorizer.ts";
import type { ServerContext } from "../registry/context.ts";
import type { Call } from "../request/call.ts";
import { parseRequestInfo } from "../request/request-info.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { connecting, proxying } from "./admit.ts";

const definitions = builtinDefinitions();

/**
 * Runs a command as a user with these verbs. Returns the command's options, or the error if the
 * user isn't allowed to run it.
 */
async function exec(
  verbs: string[],
  method: string,
  query: string,
  store = new MemoryStore(),
): Promise<string> {
  const authorizer: Authorizer = {
    authorize: ({ verb }) =>
      verbs.includes(verb)
        ? { allowed: true, reason: "" }
        : { allowed: false, denied: false, reason: "" },
    rulesFor: () => [],
  };
  const path = "/api/v1/namespaces/ns/pods/web/exec";
  const params = new URLSearchParams(query);
  const call = {
    info: parseRequestInfo(method, path, params),
    query: params,
    user: { name: "jane", groups: [] },
    warnings: [],
    annotations: {},
  };
  const admission = createAdmission([
    mutatingAdmissionPolicies({
      clock: new FakeClock(),
      store: store as unknown as EtcdStore,
      definitions,
      authorizer,
    }),
  ]);
  const operation = connecting(
    authorizer,
    "PodExecOptions",
    async (_, { query: options }) => options.toString() as never,
  );
  try {
    const pods = definitions.get("", "v1", "pods");
    return (await operation(
      { admission } as unknown as ServerContext,
      call as unknown as Call,
      pods,
    )) as unknown as string;
  } catch (error) {
    return (error as Error).message;
  }
}

test("executing a command requires the permission to create, even over a WebSocket", async () => {
  const query = "stdin=true&stdout=1&command=ls&command=-l";
  assert.equal(await exec(["create"], "POST", query), query);
  assert.equal(await exec(["get", "create"], "GET", query), query);
  assert.equal(
    await exec(["get"], "GET", query),
    'pods "web" is forbidden: User "jane" cannot create resource "pods/exec" in API group "" in the namespace "ns"',
  );
});

test("an admission policy may change the command and its options", async () => {
  const rule = {
    operations: ["CONNECT"],
    apiGroups: [""],
    apiVersions: ["v1"],
    resources: ["pods/exec"],
  };
  const mutations = [
    { patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object{stdin: false}" } },
    {
      patchType: "JSONPatch",
      jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/command/0', value: 'nice'}]" },
    },
  ];

  const store = new MemoryStore()
    .seed("mutatingadmissionpolicies", {
      metadata: { name: "p" },
      spec: { matchConstraints: { resourceRules: [rule] }, mutations },
    })
    .seed("mutatingadmissionpolicybindings", {
      metadata: { name: "b" },
      spec: { policyName: "p" },
    });

  assert.equal(
    await exec(["create"], "POST", "stdin=true&stdout=1&command=ls", store),
    "stdout=true&command=nice&command=ls",
  );
});

test("an admission policy may reject a request to a proxy because of its path", async () => {
  const resourceRules = [
    { operations: ["CONNECT"], apiGroups: [""], apiVersions: ["v1"], resources: ["nodes/proxy"] },
  ];
  const spec = {
    matchConstraints: { resourceRules },
    validations: [{ expression: "object.path == '/metrics'" }],
  };
  const store = new MemoryStore()
    .seed("validatingadmissionpolicies", { metadata: { name: "p" }, spec })
    .seed("validatingadmissionpolicybindings", {
      metadata: { name: "b" },
      spec: { policyName: "p", validationActions: ["Deny"] },
    });
  const plugin = validatingAdmissionPolicies({
    clock: new FakeClock(),
    store: store as unknown as EtcdStore,
    definitions,
    authorizer: alwaysAllow,
  });

  const get = (path: string, plugins = [plugin]) => {
    const ctx = { admission: createAdmission(plugins) } as unknown as ServerContext;
    const query = new URLSearchParams();
    const info = parseRequestInfo("GET", `/api/v1/nodes/n1/proxy${path}`, query);
    const call = { info, query, user: { name: "jane", groups: [] }, warnings: [], annotations: {} };
    return proxying(async () => "forwarded" as never)(
      ctx,
      call as unknown as Call,
      definitions.get("", "v1", "nodes"),
    );
  };

  assert.equal(await get("/metrics"), "forwarded");
  assert.equal(await get("/%6detrics"), "forwarded");
  await assert.rejects(
    get("/run/ns/web/app"),
    /denied request: failed expression: object.path == '\/metrics'/,
  );

  const redirecting = {
    name: "Redirecting",
    mutate: (_: unknown, object: object) => void Object.assign(object, { path: "/healthz" }),
  };
  await assert.rejects(get("/metrics", [redirecting]), /attempted to change the path of a proxy/);
});
