import assert from "node:assert/strict";
import { before, test } from "node:test";
import { buildCheckAttributes } from "../authz/attributes.ts";
import { createAuthorizer } from "../authz/modes.ts";
import { serverFixture } from "../registry/testing/fixture.ts";
import { ensureRbac } from "./rbac.ts";

const { ctx, store } = serverFixture();
before(() => ensureRbac(ctx));
for (const name of ["admin", "edit", "view"]) {
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name };
  store.seed("rolebindings", {
    metadata: { name, namespace: "ns" },
    roleRef,
    subjects: [{ kind: "User", name }],
  });
}
const authorizer = createAuthorizer(ctx.store, ["RBAC"]);

/**
 * Whether a user may do something such as "list apps/deployments" in the namespace `ns`, or "get
 * /metrics".
 */
function may(name: string, permission: string, groups: string[] = []): boolean {
  const [verb = "", what = ""] = permission.split(" ");
  const user = { name, groups };
  if (what.startsWith("/")) {
    return authorizer.authorize({
      ...buildCheckAttributes(user, verb, { resource: "" }),
      isResource: false,
      path: what,
    }).allowed;
  }
  const [group, resource = "", subresource = ""] = what.split("/");
  const attributes = {
    group: group === "core" ? "" : group!,
    resource,
    subresource,
    namespace: "ns",
    name: "x",
  };
  return authorizer.authorize(buildCheckAttributes(user, verb, attributes)).allowed;
}

/** The user-facing roles, from least to most privileged. */
const USER_FACING_ROLES = ["view", "edit", "admin"];

for (const [permission, least] of [
  ["get core/pods", "view"],
  ["get core/pods/log", "view"],
  ["get core/endpoints", "view"],
  ["list events.k8s.io/events", "view"],
  ["get extensions/ingresses", "view"],
  ["get core/secrets", "edit"],
  ["create core/pods/exec", "edit"],
  ["create core/serviceaccounts/token", "edit"],
  ["impersonate core/serviceaccounts", "edit"],
  ["delete events.k8s.io/events", "edit"],
  ["create rbac.authorization.k8s.io/rolebindings", "admin"],
  // Otherwise an Ingress could lead to pods of other namespaces (CVE-2021-25740).
  ["update core/endpoints", "nobody"],
  ["update discovery.k8s.io/endpointslices", "nobody"],
  ["update core/resourcequotas", "nobody"],
  ["update core/pods/status", "nobody"],
  ["escalate rbac.authorization.k8s.io/roles", "nobody"],
  ["get core/nodes", "nobody"],
] as const) {
  test(`${permission} is allowed to ${least === "nobody" ? "none of the user-facing roles" : `${least} and above`}`, () => {
    const expected =
      least === "nobody" ? [] : USER_FACING_ROLES.slice(USER_FACING_ROLES.indexOf(least));
    const allowed = USER_FACING_ROLES.filter((user) => may(user, permission));
    assert.deepEqual(allowed, expected);
  });
}

test("system users have the permissions of their roles, and others only read what is public", () => {
  assert.ok(may("prometheus", "get core/nodes/metrics", ["system:monitoring"]));
  assert.ok(may("system:kube-scheduler", "update core/pods/finalizers"));
  const everybody = (permission: string) =>
    [["system:unauthenticated"], ["system:authenticated"]].map((group) =>
      may("x", permission, group),
    );
  assert.deepEqual(everybody("get /version"), [true, true]);
  assert.deepEqual(everybody("get /api"), [false, true]);
  assert.deepEqual(everybody("get /metrics"), [false, false]);
  // Kubelets get their permissions from the Node authorizer. The binding of their role has no
  // subjects.
  assert.ok(!may("system:node:w1", "get core/secrets", ["system:nodes"]));
});
