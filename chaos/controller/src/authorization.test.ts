import assert from "node:assert/strict";
import { test } from "node:test";
import { compile, DYN, toJson } from "@flotilla/cel";
import { AUTHORIZATION_POLICY } from "./authorization.ts";

/**
 * Evaluates which permissions the policy demands for an object in the namespace "own".
 * tests/e2e/chaos/faults.test.ts sees them enforced.
 */
function permissions(kind: string, spec: object): string[] {
  const variables: Record<string, unknown> = {};
  const values = { request: { kind: { kind }, namespace: "own" }, object: { spec } };
  for (const { name, expression } of AUTHORIZATION_POLICY.spec!.variables!.filter(
    ({ name }) => name !== "needed",
  )) {
    const program = compile(expression, {
      variables: { request: DYN, object: DYN, variables: DYN },
    });
    variables[name] = toJson(program.evaluate({ ...values, variables: { ...variables } }));
  }
  const all = ["forFaults", "forSecrets", "forTasks"].flatMap(
    (name) => variables[name] as string[][],
  );
  return all.map(([verb, , resource, namespace, name]) =>
    `${verb} ${resource} ${namespace || "cluster-wide"} ${name}`.trim(),
  );
}

test("a fault needs the permission to create it in each namespace that it selects from", () => {
  assert.deepEqual(permissions("PodChaos", { selector: {} }), ["create podchaos own"]);
  assert.deepEqual(permissions("PodChaos", { selector: { namespaces: ["a", "b"], pods: {} } }), [
    "create podchaos a",
    "create podchaos b",
  ]);
  assert.deepEqual(
    permissions("DNSChaos", { selector: { namespaces: ["own"], pods: { a: ["x"] } } }),
    ["create dnschaos a"],
  );
  const target = { selector: { namespaces: ["a"] } };
  assert.deepEqual(permissions("NetworkChaos", { selector: {}, target }), [
    "create networkchaos own",
    "create networkchaos a",
  ]);
});

test("faults of nodes and of the cloud need a cluster-wide permission, and tls needs its Secret", () => {
  assert.deepEqual(permissions("PhysicalMachineChaos", { address: ["cp1"] }), [
    "create physicalmachinechaos cluster-wide",
  ]);
  assert.deepEqual(permissions("CloudChaos", {}), ["create cloudchaos cluster-wide"]);
  const spec = {
    selector: {},
    target: "Request",
    tls: { secretNamespace: "a", secretName: "key" },
  };
  assert.deepEqual(permissions("HTTPChaos", spec), ["create httpchaos own", "get secrets a key"]);
});

test("faults nested in Schedules, Workflows and WorkflowNodes need the same permissions", () => {
  const fault = { podChaos: { selector: { namespaces: ["a"] } } };
  const schedule = { schedule: "@hourly", ...fault };
  assert.deepEqual(permissions("Schedule", schedule), ["create podchaos a"]);
  for (const [step, needed] of [
    [fault, "create podchaos a"],
    [{ schedule }, "create podchaos a"],
    [{ task: {} }, "create pods own"],
  ] as const) {
    assert.deepEqual(permissions("WorkflowNode", step), [needed]);
    assert.deepEqual(permissions("Workflow", { templates: [{}, step] }), [needed]);
    assert.deepEqual(
      permissions("Schedule", { schedule: "@hourly", workflow: { templates: [step] } }),
      [needed],
    );
  }
});
