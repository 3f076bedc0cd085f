import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { createAuthorizer } from "../../authz/modes.ts";
import { createAdmission } from "../admission.ts";
import { admit, attributesFor, MemoryStore, type What } from "../testing/fixture.ts";
import { rbacEscalation } from "./rbac-escalation.ts";

const GROUP = "rbac.authorization.k8s.io";
const GET_PODS = { verbs: ["get"], apiGroups: [""], resources: ["pods"] };
const GET_SECRETS = { verbs: ["get", "list"], apiGroups: [""], resources: ["secrets"] };
const rbac = (verb: string, resource: string, ...resourceNames: string[]) => ({
  verbs: [verb],
  apiGroups: [GROUP],
  resources: [resource],
  resourceNames,
});

const role = (name: string, ...rules: object[]) => ({ metadata: { name }, rules });
const aggregated = {
  metadata: { name: "all" },
  rules: [],
  aggregationRule: { clusterRoleSelectors: [{ matchLabels: { a: "b" } }] },
};

/**
 * Writes an object as a user with these permissions. Returns the error's message, or "" if it is
 * allowed.
 */
function write(
  permissions: object[],
  what: What,
  object: object,
  old?: object,
  groups: string[] = [],
): Promise<string> {
  const store = new MemoryStore().seed(
    "clusterroles",
    role("own", ...permissions),
    role("spy", GET_SECRETS),
  );
  const subjects = [{ kind: "User", name: "jane" }];
  store.seed("clusterrolebindings", {
    metadata: { name: "own" },
    roleRef: { kind: "ClusterRole", name: "own" },
    subjects,
  });
  const authorizer = createAuthorizer(store as never, ["RBAC"]);
  const plugin = rbacEscalation({ store: store as never, authorizer });
  return admit(
    plugin,
    { group: GROUP, user: { name: "jane", groups }, ...what },
    object,
    old,
  ) as Promise<string>;
}

const CREATE: What = { resource: "clusterroles", name: "new" };
const UPDATE: What = { ...CREATE, operation: "UPDATE" };
const BIND: What = { resource: "clusterrolebindings", name: "b" };
const binding = (name: string) => ({
  metadata: { name: "b" },
  roleRef: { apiGroup: GROUP, kind: "ClusterRole", name },
  subjects: [],
});

const ESCALATION =
  /attempting to grant RBAC permissions not currently held:\n\{APIGroups:\[""\], Resources:\["secrets"\], Verbs:\["get" "list"\]\}$/;
const ADMIN = /must have cluster-admin privileges to use the aggregationRule/;
const TABLE: [string, Promise<string>, RegExp | ""][] = [
  [
    "a role with permissions that the user has",
    write([GET_PODS], CREATE, role("new", GET_PODS)),
    "",
  ],
  [
    "a role with more permissions",
    write([GET_PODS], CREATE, role("new", GET_PODS, GET_SECRETS)),
    ESCALATION,
  ],
  [
    "more permissions by a member of system:masters",
    write([], CREATE, role("new", GET_SECRETS), undefined, ["system:masters"]),
    "",
  ],
  [
    "more permissions with the escalate verb",
    write([rbac("escalate", "clusterroles")], CREATE, role("new", GET_SECRETS)),
    "",
  ],
  [
    "a new role with escalate restricted by resourceNames",
    write([rbac("escalate", "clusterroles", "new")], CREATE, role("new", GET_SECRETS)),
    ESCALATION,
  ],
  [
    "the same role by a server-side apply, which names it",
    write(
      [rbac("escalate", "clusterroles", "new")],
      { ...CREATE, requestedName: "new" },
      role("new", GET_SECRETS),
    ),
    "",
  ],
  [
    "an update of that role",
    write([rbac("escalate", "clusterroles", "new")], UPDATE, role("new", GET_SECRETS), role("new")),
    "",
  ],
  [
    "an update that changes nothing",
    write([], UPDATE, role("new", GET_SECRETS), role("new", GET_SECRETS)),
    "",
  ],
  [
    "the removal of a finalizer",
    write([], UPDATE, role("new", GET_SECRETS), {
      ...role("new", GET_SECRETS),
      metadata: { name: "new", finalizers: ["a/b"] },
    }),
    "",
  ],
  [
    "a new label for a role with more permissions",
    write(
      [],
      UPDATE,
      { ...role("new", GET_SECRETS), metadata: { name: "new", labels: { a: "b" } } },
      role("new", GET_SECRETS),
    ),
    ESCALATION,
  ],
  ["an aggregated role", write([GET_PODS], CREATE, aggregated), ADMIN],
  ["the removal of an aggregationRule", write([GET_PODS], UPDATE, role("all"), aggregated), ADMIN],
  [
    "a binding to a role with more permissions",
    write([GET_PODS], BIND, binding("spy")),
    ESCALATION,
  ],
  [
    "a binding with bind on that role",
    write([rbac("bind", "clusterroles", "spy")], BIND, binding("spy")),
    "",
  ],
  [
    "a binding with bind on another role",
    write([rbac("bind", "clusterroles", "own")], BIND, binding("spy")),
    ESCALATION,
  ],
  [
    "a binding to a role that doesn't exist",
    write([GET_PODS], BIND, binding("gone")),
    /"gone" not found/,
  ],
  [
    "a binding that names no role",
    write([GET_PODS], BIND, binding("")),
    /^Name parameter required\.$/,
  ],
  [
    "a ClusterRoleBinding to a Role",
    write([GET_PODS], BIND, {
      ...binding("spy"),
      roleRef: { apiGroup: GROUP, kind: "Role", name: "spy" },
    }),
    /^Namespace parameter required\.$/,
  ],
];

for (const [name, response, expected] of TABLE) {
  test(`${expected === "" ? "allowed" : "refused"}: ${name}`, async () => {
    if (expected === "") {
      assert.equal(await response, "");
    } else {
      assert.match(await response, expected);
    }
  });
}

test("a role that grants too much is rejected before validation, even if a mutating plugin has added the rules", async () => {
  const store = new MemoryStore() as never;
  const adding = {
    name: "adding",
    mutate: (_: unknown, object: KubeObject) => void (object["rules"] = [GET_SECRETS]),
  };
  const admission = createAdmission([
    rbacEscalation({ store, authorizer: createAuthorizer(store, ["RBAC"]) }),
    adding,
  ]);
  const attributes = attributesFor({ group: GROUP, ...CREATE, name: "" });
  await assert.rejects(
    admission.mutate(attributes, { metadata: { generateName: "a/" } }, undefined),
    {
      message: /^clusterroles.rbac.authorization.k8s.io is forbidden: user "jane"/,
    },
  );
});
