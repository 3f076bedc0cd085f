import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCheckAttributes } from "../authz/attributes.ts";
import type { Attributes, Authorizer } from "../authz/authorizer.ts";
import type { User } from "../request/call.ts";
import { impersonate } from "./impersonation.ts";

const NODE = { "authentication.kubernetes.io/node-name": ["w1"] };
const AGENT: User = { name: "system:serviceaccount:kube-system:agent", groups: [], extra: NODE };

/** Returns a text such as "impersonate:user-info authentication.k8s.io/users/eve". */
const formatAttributes = ({ verb, group, resource, subresource, name }: Attributes): string =>
  `${verb} ${[group, resource, subresource, name].filter((part) => part !== "").join("/")}`;

/**
 * Lists pods as another user. Returns the verb that allowed it and the user's groups, or the
 * error's message.
 */
function listAs(
  allowed: string[],
  desired: { user: string; groups?: string[]; uid?: string; extra?: Record<string, string[]> },
  caller = AGENT,
) {
  const authorizer: Authorizer = {
    authorize: (attributes) =>
      allowed.includes(formatAttributes(attributes))
        ? { allowed: true, reason: "" }
        : { allowed: false, denied: false, reason: "" },
    rulesFor: () => [],
  };
  const request = buildCheckAttributes(caller, "list", { resource: "pods" });
  try {
    const { user, constraint } = impersonate(authorizer, request, {
      groups: [],
      extra: {},
      ...desired,
    });
    return [constraint ?? "impersonate", ...user.groups];
  } catch (error) {
    return (error as Error).message;
  }
}

const on = (mode: string) => `impersonate-on:${mode}:list pods`;
const eve = ["impersonate:user-info authentication.k8s.io/users/eve"];

test("each constrained mode needs one permission for the user and one for the request's verb", () => {
  for (const [allowed, desired, expected] of [
    [[...eve, on("user-info")], { user: "eve" }, ["impersonate:user-info", "system:authenticated"]],
    [eve, { user: "eve" }, /cannot impersonate-on:user-info:list resource "pods"/],
    [
      [on("user-info")],
      { user: "eve" },
      /cannot impersonate:user-info resource "users" in API group "authentication.k8s.io"/,
    ],
    [["impersonate users/eve"], { user: "eve" }, ["impersonate", "system:authenticated"]],
    [
      [on("serviceaccount"), "impersonate:serviceaccount authentication.k8s.io/serviceaccounts/a"],
      { user: "system:serviceaccount:ns:a" },
      [
        "impersonate:serviceaccount",
        "system:serviceaccounts",
        "system:serviceaccounts:ns",
        "system:authenticated",
      ],
    ],
    [
      [on("arbitrary-node"), "impersonate:arbitrary-node authentication.k8s.io/nodes/w2"],
      { user: "system:node:w2" },
      ["impersonate:arbitrary-node", "system:nodes", "system:authenticated"],
    ],
    [
      ["impersonate users/system:node:w2"],
      { user: "system:node:w2" },
      ["impersonate", "system:authenticated"],
    ],
  ] as const) {
    const found = listAs([...allowed], desired);
    if (expected instanceof RegExp) {
      assert.match(found as string, expected);
    } else {
      assert.deepEqual(found, expected);
    }
  }
});

test("a pod's service account may only act as the pod's own node", () => {
  const allowed = [
    on("associated-node"),
    "impersonate:associated-node authentication.k8s.io/nodes/*",
  ];
  assert.deepEqual(listAs(allowed, { user: "system:node:w1" }), [
    "impersonate:associated-node",
    "system:nodes",
    "system:authenticated",
  ]);
  assert.match(
    listAs(allowed, { user: "system:node:w2" }) as string,
    /impersonate-on:arbitrary-node/,
  );
  assert.match(
    listAs(
      allowed,
      { user: "system:node:w1" },
      { name: "jane", groups: [], extra: NODE },
    ) as string,
    /impersonate-on:arbitrary-node/,
  );
});

test("only the unconstrained verb can allow the group system:masters", () => {
  const masters = { user: "eve", groups: ["system:masters"] };
  const parts = [
    "impersonate:user-info authentication.k8s.io/groups/system:masters",
    on("user-info"),
    ...eve,
  ];
  assert.match(
    listAs(parts, masters) as string,
    /impersonating the system:masters group is not allowed/,
  );
  assert.deepEqual(
    listAs([...parts, "impersonate users/eve", "impersonate groups/system:masters"], masters),
    ["impersonate", "system:masters", "system:authenticated"],
  );
});

test("in the constrained modes, extra fields need a domain and a value", () => {
  const key = "example.com/scopes";
  const parts = [
    on("user-info"),
    ...eve,
    `impersonate:user-info authentication.k8s.io/userextras/${key}/all`,
  ];
  assert.equal(
    (listAs(parts, { user: "eve", extra: { [key]: ["all"] } }) as string[])[0],
    "impersonate:user-info",
  );
  assert.match(
    listAs(parts, { user: "eve", extra: { scopes: ["all"] } }) as string,
    /must be a domain-prefixed path/,
  );
  assert.match(
    listAs(parts, { user: "eve", extra: { [key]: [""] } }) as string,
    /empty string value in extra is not allowed/,
  );

  const original = [
    "impersonate users/eve",
    "impersonate authentication.k8s.io/userextras/scopes/all",
  ];
  assert.equal(
    (listAs(original, { user: "eve", extra: { scopes: ["all"] } }) as string[])[0],
    "impersonate",
  );
});

test("one permission for all groups is enough for four of them", () => {
  const parts = [on("user-info"), ...eve, "impersonate:user-info authentication.k8s.io/groups/*"];
  assert.match(
    listAs(parts, { user: "eve", groups: ["a", "b", "c"] }) as string,
    /cannot impersonate:user-info resource "groups"/,
  );
  assert.equal(
    (listAs(parts, { user: "eve", groups: ["a", "b", "c", "d"] }) as string[])[0],
    "impersonate:user-info",
  );
});

test("an invalid service account name is treated as an ordinary user", () => {
  const user = "system:serviceaccount:n_s:a";
  assert.equal((listAs([`impersonate users/${user}`], { user }) as string[])[0], "impersonate");
});

test("headers without a user are rejected", () => {
  assert.equal(
    listAs([], { user: "", groups: ["a"], extra: { k: ["v"] } }),
    'requested &user.DefaultInfo{Name:"", UID:"", Groups:[]string{"a"}, Extra:map[string][]string{"k":[]string{"v"}}} without impersonating a user name',
  );
});
