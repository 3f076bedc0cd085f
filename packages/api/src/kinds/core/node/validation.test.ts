import assert from "node:assert/strict";
import { test } from "node:test";
import { rejects, update } from "../../testing/causes.ts";

const LABEL_VALUE =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";

rejects("Node", [
  [
    { spec: { taints: [{ key: "k", value: "a b" }] } },
    [
      `metadata.taints[0].value: Invalid value: "a b": ${LABEL_VALUE}`,
      "metadata.taints[0].effect: Required value",
    ],
  ],
  [
    { spec: { podCIDR: "10.0.0.0" } },
    [
      'spec.podCIDRs[0]: Invalid value: "10.0.0.0": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)',
    ],
  ],
]);

rejects("Node", [
  [
    {
      status: {
        capacity: { memory: "-1", "example.com/a": "500m" },
        declaredFeatures: ["B", "A", "A"],
      },
    },
    [
      'status.capacity.memory: Invalid value: "-1": must be greater than or equal to 0',
      'status.capacity.example.com/a: Invalid value: "500m": must be an integer',
      'status.allocatable.memory: Invalid value: "-1": must be greater than or equal to 0',
      'status.allocatable.example.com/a: Invalid value: "500m": must be an integer',
      'status.declaredFeatures[1]: Invalid value: "A": list must be sorted alphabetically',
      'status.declaredFeatures[2]: Duplicate value: "A"',
    ],
  ],
]);

test("a node registers with its status", () => {
  const { object } = update("Node", { status: { capacity: { cpu: "1" } } }, () => {});
  assert.deepEqual(object.status.capacity, { cpu: "1" });
});

test("a node's identifying fields are immutable", () => {
  const causes = (before: object, after: object) =>
    update("Node", { spec: before }, (node) => {
      node.spec = after;
    }).causes;
  assert.deepEqual(causes({}, { externalID: "x" }), [
    "spec.externalID: Forbidden: may not be updated",
  ]);
  assert.deepEqual(causes({ externalID: "x" }, {}), [
    "spec.externalID: Forbidden: may not be updated",
  ]);
  assert.deepEqual(causes({ podCIDR: "10.0.0.0/24" }, { podCIDR: "10.0.1.0/24" }), [
    'spec.podCIDRs: Forbidden: node updates may not change podCIDR except from "" to valid',
  ]);
  assert.deepEqual(
    causes({}, { unschedulable: true, taints: [{ key: "a", effect: "NoExecute" }] }),
    [],
  );
});
