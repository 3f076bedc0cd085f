import assert from "node:assert/strict";
import { test } from "node:test";
import { DYN, toJson } from "@flotilla/cel";
import { type PatchType, PolicyCompiler, typeNameErrors } from "./index.ts";

const object = { metadata: { labels: { app: "web" } }, spec: { replicas: 2 } };

/** Returns the patch that the expression creates, or the error message. */
function make(patchType: PatchType, expression: string): unknown {
  const compiled = new PolicyCompiler({ object: DYN, params: undefined }).mutation(
    patchType,
    expression,
  );
  if ("error" in compiled) return compiled.error.split("\n")[0];
  const value = compiled.program.evaluate({ object });
  const wrong = typeNameErrors(value);
  return wrong.length > 0 ? wrong : toJson(value);
}

const CASES: [patchType: PatchType, expression: string, expected: unknown][] = [
  [
    "ApplyConfiguration",
    "Object{spec: Object.spec{replicas: object.spec.replicas + 1}}",
    { spec: { replicas: 3 } },
  ],
  [
    "JSONPatch",
    "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b~c'), value: 'x'}]",
    [{ op: "add", path: "/metadata/labels/a~1b~0c", value: "x" }],
  ],
  [
    "JSONPatch",
    "has(object.spec.paused) ? [JSONPatch{op: 'remove', path: '/spec/paused'}] : []",
    [],
  ],
  ["ApplyConfiguration", "'teapot'", "must evaluate to Object but got string"],
  ["ApplyConfiguration", "Object.spec{}", "must evaluate to Object but got Object.spec"],
  ["JSONPatch", "[1]", "must evaluate to list(JSONPatch) but got list(int)"],
  [
    "ApplyConfiguration",
    "Object{spec: Object.spec{containers: [Object.spec.pods{name: 'a'}]}}",
    [
      'unexpected type name "Object.spec.pods", expected "Object.spec.containers", which matches field name path from root Object type',
    ],
  ],
];
for (const [patchType, expression, expected] of CASES) {
  test(`${patchType}: ${expression}`, () =>
    assert.deepEqual(make(patchType, expression), expected));
}

test("only mutations can create patches", () => {
  const compiler = new PolicyCompiler({ object: DYN, params: undefined });
  for (const compiled of [
    compiler.variable("x", "Object{}"),
    compiler.validation("JSONPatch{} == JSONPatch{}"),
  ]) {
    assert.match("error" in compiled ? compiled.error : "", /undeclared reference to/);
  }
});
