import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { buildCheckAttributes } from "./attributes.ts";
import { RbacAuthorizer } from "./rbac.ts";

const GET = (resource: string) => [{ verbs: ["get"], apiGroups: [""], resources: [resource] }];
const role = (name: string, rules: object[], labels: object = {}, aggregateLabels?: object) => ({
  metadata: { name, labels },
  rules,
  ...(aggregateLabels
    ? { aggregationRule: { clusterRoleSelectors: [{ matchLabels: aggregateLabels }] } }
    : {}),
});
const bind = (name: string, roleName: string, subject: object) => ({
  metadata: { name },
  roleRef: { kind: "ClusterRole", name: roleName },
  subjects: [subject],
});
const jane = { name: "jane", groups: ["dev"] };
const may = (authorizer: RbacAuthorizer, resource: string, user = jane) =>
  authorizer.authorize(buildCheckAttributes(user, "get", { resource, namespace: "ns", name: "x" }))
    .allowed;

test("aggregated roles can select other aggregated roles, even in a cycle", () => {
  const store = new MemoryStore().seed(
    "clusterroles",
    ...Array.from({ length: 8 }, (_, i) =>
      role(`r${i}`, GET(`kind${i}`), { at: `${i}` }, { at: `${(i + 1) % 8}` }),
    ),
    role("other", GET("other"), { at: "no" }),
  );
  store.seed("clusterrolebindings", bind("b", "r0", { kind: "User", name: "jane" }));
  const authorizer = new RbacAuthorizer(store as never);
  assert.deepEqual(
    [0, 4, 7].map((i) => may(authorizer, `kind${i}`)),
    [true, true, true],
  );
  assert.equal(may(authorizer, "other"), false);
});

test("each of a hundred roles that all select each other counts once", () => {
  const all = Array.from({ length: 100 }, (_, i) =>
    role(`r${i}`, GET(`kind${i}`), { a: "1" }, { a: "1" }),
  );
  const store = new MemoryStore().seed("clusterroles", ...all);
  store.seed("clusterrolebindings", bind("b", "r0", { kind: "Group", name: "dev" }));
  const authorizer = new RbacAuthorizer(store as never);
  assert.ok(may(authorizer, "kind99"));
  assert.equal(authorizer.rulesFor(jane, "ns").length, 100);
});

test("decisions about very long paths are not cached", () => {
  const store = new MemoryStore()
    .seed("clusterroles", role("paths", [{ verbs: ["get"], nonResourceURLs: ["*"] }]))
    .seed("clusterrolebindings", bind("b", "paths", { kind: "User", name: "jane" }));
  const authorizer = new RbacAuthorizer(store as never);
  const send = (path: string) =>
    authorizer.authorize({
      ...buildCheckAttributes(jane, "get", { resource: "" }),
      isResource: false,
      path,
    });

  // Only a cached decision is the same object each time.
  const longPath = `/${"x".repeat(10_000)}`;
  assert.equal(send("/short"), send("/short"));
  assert.notEqual(send(longPath), send(longPath));
});

test("a decision names the binding that allows a request, or the missing roles that bindings reference", () => {
  const store = new MemoryStore().seed("clusterroles", role("reader", GET("pods")));
  const reader = { kind: "ClusterRole", name: "reader" };
  store.seed("rolebindings", {
    metadata: { name: "b", namespace: "ns" },
    roleRef: reader,
    subjects: [{ kind: "ServiceAccount", name: "bot" }],
  });
  store.seed("clusterrolebindings", bind("gone", "gone", { kind: "User", name: "jane" }), {
    metadata: { name: "nowhere" },
    roleRef: reader,
    subjects: [{ kind: "ServiceAccount", name: "bot" }],
  });

  const authorizer = new RbacAuthorizer(store as never);
  const reason = (name: string, namespace: string) =>
    authorizer.authorize(
      buildCheckAttributes({ name, groups: [] }, "get", { resource: "pods", namespace, name: "x" }),
    ).reason;

  assert.equal(
    reason("system:serviceaccount:ns:bot", "ns"),
    'RBAC: allowed by RoleBinding "b/ns" of ClusterRole "reader" to ServiceAccount "bot/ns"',
  );
  assert.equal(
    reason("jane", "ns"),
    'RBAC: clusterrole.rbac.authorization.k8s.io "gone" not found',
  );
  // In a ClusterRoleBinding, a service account subject without a namespace matches no user.
  assert.equal(reason("system:serviceaccount::bot", "other"), "");
  assert.deepEqual(authorizer.listProblems(jane, "ns"), [
    'clusterrole.rbac.authorization.k8s.io "gone" not found',
  ]);
});
