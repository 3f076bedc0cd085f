import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCheckAttributes } from "./attributes.ts";
import type { PolicyRule } from "./authorizer.ts";
import { compact, findUncoveredRules, ruleAllows } from "./rules.ts";

const rule = (verbs: string, groups: string, resources: string, names = ""): PolicyRule => ({
  verbs: verbs.split(" "),
  apiGroups: groups.split(" ").map((group) => (group === "core" ? "" : group)),
  resources: resources.split(" "),
  ...(names ? { resourceNames: names.split(" ") } : {}),
});

const allows = (
  expected: boolean,
  what: PolicyRule,
  verb: string,
  target: Parameters<typeof buildCheckAttributes>[2],
) =>
  test(`${JSON.stringify(what)} ${expected ? "allows" : "denies"} ${verb} ${JSON.stringify(target)}`, () => {
    assert.equal(
      ruleAllows(what, buildCheckAttributes({ name: "u", groups: [] }, verb, target)),
      expected,
    );
  });

allows(true, rule("get", "core", "pods"), "get", { resource: "pods", namespace: "d", name: "a" });
allows(false, rule("get", "core", "pods"), "list", { resource: "pods" });
allows(false, rule("get", "apps", "pods"), "get", { resource: "pods" });
allows(false, rule("get", "core", "pods"), "get", { resource: "pods", subresource: "log" });
allows(true, rule("get", "core", "pods/log"), "get", { resource: "pods", subresource: "log" });
allows(true, rule("update", "*", "*/scale"), "update", {
  group: "apps",
  resource: "deployments",
  subresource: "scale",
});
allows(true, rule("*", "*", "*"), "delete", {
  group: "apps",
  resource: "deployments",
  subresource: "scale",
});
allows(true, rule("get", "core", "secrets", "a b"), "get", { resource: "secrets", name: "b" });
allows(false, rule("get", "core", "secrets", "a b"), "get", { resource: "secrets", name: "c" });
allows(false, rule("list", "core", "secrets", "a b"), "list", { resource: "secrets" });

const escalates = (owned: PolicyRule[], desired: PolicyRule[], expected: PolicyRule[]) =>
  test(`a user with ${JSON.stringify(owned)} may grant ${JSON.stringify(desired)} except ${expected.length} rules`, () => {
    assert.deepEqual(findUncoveredRules(owned, desired), expected);
  });

escalates([rule("get list", "core", "pods")], [rule("get", "core", "pods")], []);
escalates(
  [rule("get", "core", "pods")],
  [rule("get list", "core", "pods secrets")],
  [rule("get", "core", "secrets"), rule("list", "core", "pods"), rule("list", "core", "secrets")],
);
escalates(
  [rule("get", "core", "secrets", "a")],
  [rule("get", "core", "secrets")],
  [rule("get", "core", "secrets")],
);
escalates([rule("*", "*", "*")], [rule("*", "apps", "deployments/scale")], []);
escalates(
  [{ verbs: ["get"], nonResourceURLs: ["/metrics*"] }],
  [{ verbs: ["get"], nonResourceURLs: ["/metrics/a", "/logs"] }],
  [{ verbs: ["get"], nonResourceURLs: ["/logs"] }],
);
escalates([rule("*", "*", "*/scale")], [rule("*", "apps", "*/scale deployments/scale")], []);
escalates(
  [rule("*", "*", "pods/log")],
  [rule("get", "core", "pods/log/x")],
  [rule("get", "core", "pods/log/x")],
);
escalates(
  [{ verbs: ["*"], nonResourceURLs: ["/a**"] }],
  [{ verbs: ["get"], nonResourceURLs: ["/ab"] }],
  [],
);
escalates([rule("get", "core", "secrets", "a b")], [rule("get", "core", "secrets", "b")], []);

test("permissions for the same resource are compacted into one rule", () => {
  const missing = findUncoveredRules([], [rule("get list", "core", "pods secrets")]);
  assert.deepEqual(compact(missing), [
    rule("get list", "core", "pods"),
    rule("get list", "core", "secrets"),
  ]);
});

test("a rule with millions of combinations is rejected before they are listed", () => {
  const many = Array.from({ length: 100 }, (_, index) => `x${index}`).join(" ");
  assert.throws(() => findUncoveredRules([], [rule(many, many, many, many)]), { code: 413 });
});
