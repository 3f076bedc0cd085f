import assert from "node:assert/strict";
import { test } from "node:test";
import type { ApiError } from "@flotilla/api";
import { createAuthorizer } from "../authz/modes.ts";
import { serverFixture } from "../registry/testing/fixture.ts";
import type { Call, User } from "../request/call.ts";
import { reviews } from "./reviews.ts";

const { ctx, store } = serverFixture();
const rule = { verbs: ["list"], apiGroups: [""], resources: ["pods"], resourceNames: ["a"] };
store.seed("roles", { metadata: { name: "one", namespace: "ns" }, rules: [rule] });
const binding = (name: string, role: string, subject: object) => ({
  metadata: { name, namespace: "ns" },
  roleRef: { kind: "Role", name: role },
  subjects: [subject],
});
store.seed(
  "rolebindings",
  binding("one", "one", { kind: "User", name: "jane" }),
  binding("gone", "gone", { kind: "Group", name: "dev" }),
);
const authorizer = createAuthorizer(ctx.store, ["Node", "RBAC"]);
const operations = new Map(reviews(authorizer, undefined as never));

interface ReviewResponse {
  status: {
    allowed?: boolean;
    reason?: string;
    incomplete?: boolean;
    evaluationError?: string;
    resourceRules?: object[];
  };
}

/** Sends a review. Returns its status, or the causes of the error. */
async function send(
  resource: string,
  spec: object,
  user: User = { name: "jane", groups: [] },
  metadata: object = {},
) {
  const definition = ctx.definitions.get("authorization.k8s.io", "v1", resource);
  const call = {
    info: { verb: "create", namespace: definition.namespaced ? "ns" : "" },
    nowMs: 0,
    query: new URLSearchParams(),
    user,
    userAgent: "test",
    warnings: [],
    body: async () =>
      Buffer.from(
        JSON.stringify({
          kind: definition.kind,
          apiVersion: "authorization.k8s.io/v1",
          metadata,
          spec,
        }),
      ),
  } as unknown as Call;

  try {
    const reply = await operations.get(`authorization.k8s.io/${resource}:create`)!(
      ctx,
      call,
      definition,
    );
    return ((reply as unknown as { object: ReviewResponse }).object as ReviewResponse).status;
  } catch (error) {
    return (error as ApiError).status.details?.causes?.map(
      ({ field, message }) => `${field}: ${message}`,
    );
  }
}

test("a review only allows what the names in a role allow", async () => {
  const pods = (verb: string, name?: string) => ({
    resourceAttributes: { namespace: "ns", verb, resource: "pods", name },
  });
  const allowed = async (spec: object) =>
    ((await send("selfsubjectaccessreviews", spec)) as ReviewResponse["status"]).allowed;
  assert.deepEqual(
    [
      await allowed(pods("list", "a")),
      await allowed(pods("list")),
      await allowed(pods("delete", "a")),
    ],
    [true, false, false],
  );
});

test("a selector for a node can't be smuggled into the value of another field", async () => {
  const node = { name: "system:node:n1", groups: ["system:nodes"] };
  const list = (requirements: object[]) =>
    send(
      "selfsubjectaccessreviews",
      { resourceAttributes: { verb: "list", resource: "pods", fieldSelector: { requirements } } },
      node,
    );
  const own = { key: "spec.nodeName", operator: "In", values: ["n1"] };
  assert.equal(((await list([own])) as ReviewResponse["status"]).allowed, true);
  const trick = { key: "status.phase", operator: "In", values: ["x,spec.nodeName=n1"] };
  assert.equal(((await list([trick])) as ReviewResponse["status"]).allowed, false);
});

test("malformed selectors and metadata are rejected", async () => {
  const at = "spec.resourceAttributes";
  const selector = { rawSelector: "a=b", requirements: [{ key: "", operator: "In" }] };
  const spec = {
    resourceAttributes: {
      verb: "list",
      resource: "pods",
      fieldSelector: selector,
      labelSelector: {},
    },
  };

  const causes = (await send("selfsubjectaccessreviews", spec, undefined, {
    name: "x",
  })) as string[];
  // As in upstream, the message also includes the field managers.
  assert.match(
    causes.pop()!,
    /^metadata: Invalid value: {"name":"x","managedFields":\[.*\]}: must be empty$/,
  );
  assert.deepEqual(causes, [
    `${at}.fieldSelector.rawSelector: Invalid value: "a=b": may not specified at the same time as requirements`,
    `${at}.fieldSelector.requirements[0].key: Required value: must be specified`,
    `${at}.fieldSelector.requirements[0].values: Required value: must be specified when \`operator\` is 'In' or 'NotIn'`,
    `${at}.labelSelector.requirements: Required value: when ${at}.labelSelector is specified, requirements or rawSelector is required`,
  ]);

  const local = {
    user: "jane",
    resourceAttributes: { namespace: "ns", verb: "get", resource: "pods" },
  };
  assert.ok(
    "allowed" in
      ((await send("localsubjectaccessreviews", local, undefined, { namespace: "ns" })) as object),
  );
});

test("the errors of a label selector come requirement by requirement", async () => {
  const requirements = [
    { key: "a", operator: "In", values: ["/"] },
    { key: "b", operator: "In" },
  ];
  const spec = {
    resourceAttributes: { verb: "list", resource: "pods", labelSelector: { requirements } },
  };
  const causes = (await send("selfsubjectaccessreviews", spec)) as string[];
  const fields = causes.map((cause) => /requirements[^:]*/.exec(cause)![0]);
  assert.deepEqual(fields, ["requirements[0].values[0]", "requirements[1].values"]);
});

test("a rules review reports an incomplete list", async () => {
  const rules = (user: User) => send("selfsubjectrulesreviews", { namespace: "ns" }, user);
  assert.deepEqual(await rules({ name: "jane", groups: ["dev"] }), {
    resourceRules: [rule],
    nonResourceRules: [],
    incomplete: false,
    evaluationError: 'role.rbac.authorization.k8s.io "gone" not found',
  });
  const { incomplete, evaluationError } = (await rules({
    name: "system:node:n1",
    groups: ["system:nodes"],
  })) as ReviewResponse["status"];
  assert.deepEqual(
    [incomplete, evaluationError],
    [true, "node authorizer does not support user rule resolution"],
  );
});
