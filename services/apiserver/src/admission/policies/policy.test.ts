import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, type ValidatingAdmissionPolicy } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { Authorizer } from "../../authz/authorizer.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { admit, MemoryStore, type What } from "../testing/fixture.ts";
import { validatingAdmissionPolicies } from "./validating-admission-policy.ts";

type Spec = NonNullable<ValidatingAdmissionPolicy["spec"]>;
const RULES = {
  resourceRules: [
    { operations: ["*"], apiGroups: ["apps"], apiVersions: ["v1"], resources: ["deployments"] },
  ],
};
const DEPLOYMENTS: What = { group: "apps", resource: "deployments" };
const deployment = (replicas: number, more: object = {}) => ({
  metadata: { name: "x", namespace: "ns", ...more },
  spec: { replicas },
});
const authorizer: Authorizer = {
  authorize: (a) =>
    a.verb === "bypass" && a.user.name === "root"
      ? { allowed: true, reason: "" }
      : { allowed: false, denied: false, reason: "no" },
  rulesFor: () => [],
};

function fixture(spec: Spec, binding: object = {}, store = new MemoryStore()) {
  store.seed("validatingadmissionpolicies", {
    metadata: { name: "p" },
    spec: { matchConstraints: RULES, failurePolicy: "Fail", ...spec },
  });
  store.seed("validatingadmissionpolicybindings", {
    metadata: { name: "b" },
    spec: { policyName: "p", validationActions: ["Deny"], ...binding },
  });
  store.seed("namespaces", { metadata: { name: "ns", labels: { env: "prod" } } });
  return validatingAdmissionPolicies({
    clock: new FakeClock(),
    store: store as unknown as EtcdStore,
    definitions: builtinDefinitions(),
    authorizer,
  });
}

const DENIED_PREFIX =
  "deployments.apps \"x\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: ";

function check(
  name: string,
  spec: Spec,
  object: object,
  expected: string,
  what: What = DEPLOYMENTS,
): void {
  test(name, async () => {
    assert.equal(await admit(fixture(spec), what, object), expected && DENIED_PREFIX + expected);
  });
}

const SMALL = { validations: [{ expression: "object.spec.replicas <= 5" }] };
check("a true expression admits", SMALL, deployment(5), "");
check(
  "a false expression refuses",
  SMALL,
  deployment(6),
  "failed expression: object.spec.replicas <= 5",
);
check("another resource isn't checked", SMALL, deployment(6), "", {
  group: "apps",
  resource: "replicasets",
});
check(
  "a refusal has the validation's message",
  { validations: [{ expression: "object.spec.replicas <= 5", message: "too many" }] },
  deployment(6),
  "too many",
);
check(
  "messageExpression takes precedence over message",
  {
    variables: [
      { name: "max", expression: "namespaceObject.metadata.labels.env == 'prod' ? 3 : 9" },
    ],
    validations: [
      {
        expression: "object.spec.replicas <= variables.max",
        message: "m",
        messageExpression: "'at most ' + string(variables.max)",
      },
    ],
  },
  deployment(4),
  "at most 3",
);
check(
  "an expression that fails refuses",
  { validations: [{ expression: "object.spec.nothing == 1" }] },
  deployment(1),
  "expression 'object.spec.nothing == 1' resulted in error: no such key: nothing",
);
check(
  "failurePolicy Ignore ignores an error",
  { failurePolicy: "Ignore", validations: [{ expression: "object.spec.nothing == 1" }] },
  deployment(1),
  "",
);
check(
  "a match condition that is false exempts the request",
  {
    ...SMALL,
    matchConditions: [{ name: "not-root", expression: "request.userInfo.username != 'jane'" }],
  },
  deployment(6),
  "",
);
check(
  "expressions can ask the authorizer, which refuses jane",
  {
    validations: [
      { expression: "authorizer.requestResource.check('bypass').allowed()", message: "may not" },
    ],
  },
  deployment(1),
  "may not",
);
check(
  "expressions can ask the authorizer, which allows root",
  { validations: [{ expression: "authorizer.requestResource.check('bypass').allowed()" }] },
  deployment(1),
  "",
  {
    ...DEPLOYMENTS,
    user: { name: "root", groups: [] },
  },
);
check(
  "excluded resources aren't checked",
  { ...SMALL, matchConstraints: { ...RULES, excludeResourceRules: RULES.resourceRules } },
  deployment(6),
  "",
);

const LIST = {
  metadata: { name: "x", namespace: "ns", annotations: {} },
  spec: { replicas: 1, list: Array.from({ length: 400 }, (_, i) => i) },
};
const EXPENSIVE = "object.spec.list.all(a, object.spec.list.exists(b, b == 320))";
check(
  "a single expression may cost at most a million",
  {
    validations: [
      { expression: "object.spec.list.all(a, object.spec.list.all(b, b >= 0 && a >= 0))" },
    ],
  },
  LIST,
  "expression 'object.spec.list.all(a, object.spec.list.all(b, b >= 0 && a >= 0))' resulted in error: operation cancelled: actual cost limit exceeded",
);
check(
  "several expressions may cost more than a million together",
  { validations: [{ expression: EXPENSIVE }, { expression: EXPENSIVE }] },
  LIST,
  "",
);
check(
  "all expressions of a policy may cost at most ten million",
  { validations: Array.from({ length: 25 }, () => ({ expression: EXPENSIVE })) },
  LIST,
  "validation failed due to running out of cost budget, no further validation rules will be run",
);

test("parameters are found by name or by selector; parameterNotFoundAction decides if there is none", async () => {
  const params = { data: { max: "3" } };
  const store = () =>
    new MemoryStore().seed("configmaps", {
      metadata: { name: "limits", namespace: "ns", labels: { for: "p" } },
      ...params,
    });
  const spec: Spec = {
    paramKind: { apiVersion: "v1", kind: "ConfigMap" },
    validations: [{ expression: "object.spec.replicas <= int(params.data.max)" }],
  };
  const send = (paramRef: object) =>
    admit(fixture(spec, { paramRef }, store()), DEPLOYMENTS, deployment(4));
  const no = `${DENIED_PREFIX}failed expression: object.spec.replicas <= int(params.data.max)`;
  assert.equal(await send({ name: "limits", parameterNotFoundAction: "Deny" }), no);
  assert.equal(
    await send({ selector: { matchLabels: { for: "p" } }, parameterNotFoundAction: "Deny" }),
    no,
  );
  assert.equal(await send({ name: "other", parameterNotFoundAction: "Allow" }), "");
  assert.match(
    await send({ name: "other", parameterNotFoundAction: "Deny" }),
    /no params found for policy binding with `Deny` parameterNotFoundAction/,
  );
});

test("Warn and Audit admit the object, and report its failures", async () => {
  const [warnings, annotations]: [string[], Record<string, string>] = [[], {}];
  const spec: Spec = {
    ...SMALL,
    auditAnnotations: [{ key: "replicas", valueExpression: "string(object.spec.replicas)" }],
  };
  const plugin = fixture(spec, { validationActions: ["Warn", "Audit"] });
  assert.equal(await admit(plugin, { ...DEPLOYMENTS, warnings, annotations }, deployment(6)), "");
  assert.deepEqual(warnings, [
    "Validation failed for ValidatingAdmissionPolicy 'p' with binding 'b': failed expression: object.spec.replicas <= 5",
  ]);
  assert.equal(annotations["p/replicas"], "6");
  assert.deepEqual(
    JSON.parse(annotations["validation.policy.admission.k8s.io/validation_failure"]!),
    [
      {
        message: "failed expression: object.spec.replicas <= 5",
        policy: "p",
        binding: "b",
        expressionIndex: 0,
        validationActions: ["Warn", "Audit"],
      },
    ],
  );
});

test("updates see the old and the new object, deletions only the old one", async () => {
  const plugin = fixture({
    validations: [
      {
        expression:
          "request.operation == 'DELETE' ? oldObject.spec.replicas == 0 : oldObject == null || object.spec.replicas >= oldObject.spec.replicas",
      },
    ],
  });
  assert.equal(
    await admit(plugin, { ...DEPLOYMENTS, operation: "UPDATE" }, deployment(2), deployment(1)),
    "",
  );
  assert.match(
    await admit(plugin, { ...DEPLOYMENTS, operation: "UPDATE" }, deployment(1), deployment(2)),
    /failed expression/,
  );

  assert.match(
    await admit(plugin, { ...DEPLOYMENTS, operation: "DELETE" }, undefined, deployment(2)),
    /failed expression/,
  );
  assert.equal(
    await admit(plugin, { ...DEPLOYMENTS, operation: "DELETE" }, undefined, deployment(0)),
    "",
  );
});

test("errors in the configuration or in an audit annotation reject the request even if the binding only warns", async () => {
  const send = (spec: Spec, binding = {}) =>
    admit(fixture(spec, { validationActions: ["Warn"], ...binding }), DEPLOYMENTS, deployment(1));
  const unknown = { ...SMALL, paramKind: { apiVersion: "v1", kind: "Unknown" } };
  assert.match(
    await send(unknown),
    /Policy 'p' denied request: failed to configure policy: .* '\/v1, Kind=Unknown'/,
  );
  assert.equal(await send({ ...unknown, failurePolicy: "Ignore" }), "");
  const paramRef = { name: "none", parameterNotFoundAction: "Deny" };
  assert.match(
    await send({ ...SMALL, paramKind: { apiVersion: "v1", kind: "ConfigMap" } }, { paramRef }),
    /failed to configure binding/,
  );
  assert.match(
    await send({ auditAnnotations: [{ key: "k", valueExpression: "string(object.nothing)" }] }),
    /no such key: nothing/,
  );
});

test("an expression sees the options of the request, and a Namespace's name as its namespace", async () => {
  const resourceRules = [
    { operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["namespaces"] },
  ];
  const validations = [
    {
      expression: "false",
      messageExpression: "request.namespace + ' ' + string(request.options.fieldManager) + '\\n'",
    },
  ];
  const what = { resource: "namespaces", query: new URLSearchParams("fieldManager=m") };
  assert.match(
    await admit(fixture({ matchConstraints: { resourceRules }, validations }), what, {
      metadata: { name: "x" },
    }),
    /: x m$/,
  );
});

test("an expression sees the options of a deletion", async () => {
  const plugin = fixture({
    validations: [{ expression: "request.options.?gracePeriodSeconds.orValue(30) > 0" }],
  });
  const remove = (deleteOptions: object) =>
    admit(plugin, { ...DEPLOYMENTS, operation: "DELETE", deleteOptions }, undefined, deployment(1));
  assert.equal(await remove({}), "");
  assert.match(await remove({ gracePeriodSeconds: 0 }), /failed expression/);
});

test("regular expressions have a lower limit than in the validation of an object", async () => {
  // Compiling each pattern takes about 50,000 steps.
  const compiling = (count: number) => ({
    name: "patterns",
    expression: `lists.range(${count}).all(i, !''.matches(string(i) + '.{1000}'))`,
  });
  const run = (spec: Spec) => admit(fixture(spec), DEPLOYMENTS, deployment(1));

  assert.equal(await run({ validations: [compiling(50)] }), "");
  assert.match(await run({ validations: [compiling(70)] }), /cost limit exceeded/);
  assert.match(await run({ ...SMALL, matchConditions: [compiling(70)] }), /cost limit exceeded/);
});

test("failurePolicy Ignore doesn't apply to exceeded limits", async () => {
  const object = { ...deployment(1), text: "x".repeat(600_000), pattern: "a{1000}".repeat(40) };
  const run = (spec: Spec, binding = {}) =>
    admit(fixture({ ...spec, failurePolicy: "Ignore" }, binding), DEPLOYMENTS, object);

  for (const expression of [
    "lists.range(70).exists(i, ''.matches(string(i) + '.{1000}'))",
    "''.matches(object.pattern)",
    "quantity('1e5000').isLessThan(quantity('1'))",
    "!isQuantity('1e5000')",
    "[lists.range(1100)].all(list, list.exists(i, list != list + []))",
    "lists.range(100).exists(i, size(object.text) == 0)",
  ]) {
    const named = [{ name: "v", expression }];
    for (const spec of [
      { validations: [{ expression }] },
      { variables: named, validations: [{ expression: "variables.v" }] },
      { ...SMALL, matchConditions: named },
      { auditAnnotations: [{ key: "k", valueExpression: `string(${expression})` }] },
    ]) {
      assert.match(await run(spec), /cost limit exceeded/, JSON.stringify(spec));
    }

    assert.equal(await run({ validations: [{ expression }] }, { validationActions: ["Warn"] }), "");
  }

  const expression = "object.nothing == 1";
  assert.equal(await run({ validations: [{ expression }] }), "");
});
