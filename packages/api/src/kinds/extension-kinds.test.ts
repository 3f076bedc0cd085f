/** Tests the validation of the API extension kinds. The messages are the same as upstream's. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createCauses, type Tree, update } from "./testing/causes.ts";

const hook = (more: Tree) => ({
  webhooks: [
    {
      name: "a.b.c",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      clientConfig: { url: "https://h/p" },
      ...more,
    },
  ],
});
const VERSION = {
  name: "v1",
  served: true,
  storage: true,
  schema: { openAPIV3Schema: { type: "object" } },
};
const COLUMN = { name: "a", type: "string", jsonPath: "a" };
const LABEL =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
const crd = (spec: Tree) => ({
  name: "as.b.c",
  spec: {
    group: "b.c",
    scope: "Cluster",
    names: { plural: "as", kind: "A" },
    versions: [VERSION],
    ...spec,
  },
});

/** Each row has a kind, an object, and the expected causes as "field: message". */
const INVALID: [string, Tree, string[]][] = [
  [
    "ValidatingWebhookConfiguration",
    hook({ name: "a" }),
    [
      'webhooks[0].name: Invalid value: "a": should be a domain with at least three segments separated by dots',
    ],
  ],
  [
    "ValidatingWebhookConfiguration",
    hook({ clientConfig: {} }),
    ["webhooks[0].clientConfig: Required value: exactly one of url or service is required"],
  ],
  [
    "MutatingWebhookConfiguration",
    hook({
      rules: [
        {
          operations: ["*", "CREATE"],
          apiGroups: [""],
          apiVersions: ["v1"],
          resources: ["*/*", "pods"],
        },
      ],
    }),
    [
      'webhooks[0].rules[0].operations: Invalid value: ["*","CREATE"]: if \'*\' is present, must not specify other operations',
      'webhooks[0].rules[0].resources: Invalid value: ["*/*","pods"]: if \'*/*\' is present, must not specify other resources',
    ],
  ],
  [
    "ValidatingAdmissionPolicyBinding",
    { spec: { policyName: "p", validationActions: [] } },
    ["spec.validationActions: Required value: at least one validation action is required"],
  ],
  [
    "MutatingAdmissionPolicy",
    {
      spec: {
        matchConstraints: {
          resourceRules: [
            { operations: ["DELETE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] },
          ],
        },
        mutations: [
          { patchType: "JSONPatch", applyConfiguration: { expression: "Object{}" } },
          { patchType: "ApplyConfiguration", applyConfiguration: { expression: " " } },
          { patchType: "Merge" },
        ],
      },
    },
    [
      'spec.matchConstraints.resourceRules.operations: Unsupported value: "DELETE": supported values: "*", "CONNECT", "CREATE", "UPDATE"',
      "spec.mutations[0].jsonPatch: Required value: must be specified when patchType is JSONPatch",
      'spec.mutations[0].applyConfiguration: Invalid value: "{applyConfiguration}": must not be specified when patchType is JSONPatch',
      "spec.mutations[1].applyConfiguration.expression: Required value",
      'spec.mutations[2].patchType: Unsupported value: "Merge": supported values: "ApplyConfiguration", "JSONPatch"',
      "spec.reinvocationPolicy: Required value",
    ],
  ],
  ["MutatingAdmissionPolicyBinding", { spec: {} }, ["spec.policyName: Required value"]],
  [
    "CustomResourceDefinition",
    crd({ group: "c" }),
    [
      'metadata.name: Invalid value: "as.b.c": must be spec.names.plural+"."+spec.group',
      'spec.group: Invalid value: "c": should be a domain with at least one dot',
    ],
  ],
  [
    "CustomResourceDefinition",
    crd({ versions: [{ name: "V1", served: true, storage: false, deprecationWarning: "old" }] }),
    [
      "spec.versions[0].schema.openAPIV3Schema: Required value",
      `spec.versions[0].name: Invalid value: "V1": ${LABEL}`,
      'spec.versions[0].deprecationWarning: Invalid value: "old": can only be set for deprecated versions',
      'spec.versions: Invalid value: [{"Name":"V1","Served":true,"Storage":false,"Deprecated":false,"DeprecationWarning":"old","Schema":null,"Subresources":null,"AdditionalPrinterColumns":null,"SelectableFields":null}]: must have exactly one version marked as storage version',
      `spec.version: Invalid value: "V1": ${LABEL}`,
      "status.storedVersions: Invalid value: null: must have at least one stored version",
    ],
  ],
  [
    "CustomResourceDefinition",
    crd({ conversion: { strategy: "Webhook", webhook: { clientConfig: {} } } }),
    [
      "spec.conversion.webhookClientConfig: Required value: exactly one of url or service is required",
      "spec.conversion.conversionReviewVersions: Required value",
    ],
  ],
  [
    "CustomResourceDefinition",
    crd({
      versions: [
        { ...VERSION, additionalPrinterColumns: [COLUMN] },
        { ...VERSION, name: "v2", storage: false },
      ],
    }),
    [
      'spec.versions[0].additionalPrinterColumns[0].JSONPath: Invalid value: "a": must be a simple json path starting with .',
    ],
  ],
  [
    "APIService",
    {
      name: "v1.b.c",
      spec: { group: "b.c", version: "v1", groupPriorityMinimum: 0, versionPriority: 5 },
    },
    ["spec.groupPriorityMinimum: Invalid value: 0: must be positive and less than 20000"],
  ],
];

for (const [kind, body, expected] of INVALID) {
  test(`${kind}: ${expected[0]}`, () => assert.deepEqual(createCauses(kind, body), expected));
}

test("the scope of a CRD may change while no API server has accepted its names", () => {
  const { causes } = update(
    "CustomResourceDefinition",
    crd({}),
    (each) => void (each.spec.scope = "Namespaced"),
  );
  assert.deepEqual(causes, []);
});
