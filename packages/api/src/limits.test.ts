import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { hasFormat } from "./custom/formats.ts";
import { duplicateMembers, parseJson } from "./decode/json.ts";
import { MAX_YAML_NODES, yamlEvents } from "./decode/yaml-events.ts";
import { readYaml } from "./decode/yaml-text.ts";
import { decodeAs } from "./decode.ts";
import { FieldErrors, invalidError } from "./field-error.ts";
import { indentJson } from "./json-text.ts";
import { MAX_MESSAGES, MAX_VALUES } from "./limits.ts";
import { applyJsonPatch } from "./patch/json-patch.ts";
import { applyStrategicPatch } from "./patch/strategic.ts";
import { encodeProtobuf, PROTOBUF_MEDIA_TYPE } from "./protobuf/envelope.ts";
import { canonicalQuantity } from "./quantity.ts";
import { getStruct } from "./schema/schema.ts";
import { parseLabelSelector } from "./selectors.ts";
import { KUBERNETES_YAML } from "./yaml.ts";

const POD = { schema: "core/v1.Pod", group: "", version: "v1", kind: "Pod" };
const TOO_LARGE = { code: 413 };
const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));
const yaml = (text: string) => readYaml(text, true).tree;
const decode = (object: object) =>
  decodeAs(POD, new TextEncoder().encode(JSON.stringify(object)), { fieldValidation: "Warn" });

test("YAML bodies are read like configuration files", () => {
  const texts = [
    "[y, No, ON, ~, null, 010, 08, 0o17, -0x1F, 0b11, 1_000, +1, .5, 1., 1e3, ., e5, 12:30, 2025-01-01, '1', !!str 1, -.inf, 1.2.3]",
    "[9223372036854775807, -9007199254740993, 0x7fffffffffffffff, 0777777777777777777777, 9223372036854775808]",
    "a: |\n  x\n   y\nb: >-\n  x\n  y\nc:\n- 1\n- {d: e}\n? f\n: g\n1: h\nyes: i\nj:\n",
    "a: &a {x: 1, z: 2}\nb: {z: 3, <<: *a}\nc: {<<: [{x: 0}, *a], z: 4}\nd: [*a, *a]",
    '# comment\n---\nspec:\n  args: [\n    "a", # comment\n    "b"\n  ]\n  env: {\n    a: b\n  }\n',
    "",
  ];
  for (const text of texts) assert.deepEqual(yaml(text), parse(text, KUBERNETES_YAML), text);
});

test("aliases are copied, and their expansion is bounded", () => {
  const { a, b } = yaml("a: &a {x: []}\nb: *a") as Record<string, { x: unknown }>;
  assert.notEqual(a!.x, b!.x);
  const laughs = `a0: &a0 []\n${times(30, (i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join("")}`;
  assert.throws(() => yaml(laughs), /excessive aliasing/);
  assert.throws(() => yaml(`[&a ${"x".repeat(10_000)}${",*a".repeat(990)}]`), /excessive aliasing/);
  assert.throws(() => yaml("&a [*a]"), /contains itself/);
  assert.throws(
    () =>
      yaml(`a: &a ${"[".repeat(150)}${"]".repeat(150)}\nb: ${"[".repeat(150)}*a${"]".repeat(150)}`),
    /max depth/,
  );
  assert.throws(
    () => yaml(`a: ${"{<<: ".repeat(150)}{${times(1_000, (i) => `k${i}`)}}${"}".repeat(150)}`),
    TOO_LARGE,
  );
});

test("the YAML parser aborts when a document has too many nodes", () => {
  assert.throws(() => yamlEvents(`[${"1,".repeat(MAX_YAML_NODES)}]`), TOO_LARGE);
});

test("keys and values are limited in JSON and protobuf, but the length of a string is not", () => {
  assert.equal(
    (parseJson(`[${"1,".repeat(MAX_VALUES - 2)}1]`) as unknown[]).length,
    MAX_VALUES - 1,
  );
  assert.throws(() => parseJson(`[${"1,".repeat(MAX_VALUES)}1]`), TOO_LARGE);
  const protobuf = encodeProtobuf(POD.schema, {
    metadata: { finalizers: times(MAX_VALUES, () => "") },
  } as object);
  assert.throws(() => decodeAs(POD, protobuf, { contentType: PROTOBUF_MEDIA_TYPE }), TOO_LARGE);
  assert.throws(() => decode({ spec: { containers: times(50_001, () => ({})) } }), TOO_LARGE);
  const csv = "1,2,3,4\n".repeat(130_000);
  assert.deepEqual(parseJson(JSON.stringify([csv])), [csv]);
  assert.deepEqual(yaml(`a: |\n${" 1,2,3,4\n".repeat(130_000)}`), { a: csv });
});

test("messages don't repeat a long key without limit", () => {
  const members = times(100, (i) => `"${i}":1,"${i}":1`);
  assert.equal(duplicateMembers(`{"${"k".repeat(600_000)}":{${members}}}`).length, 2);
  assert.ok(decode({ ["k".repeat(100_000)]: 1 }).warnings[0]!.length < 3_000);
});

test("errors beyond the reporting limit still reject an update", () => {
  const errors = new FieldErrors();
  for (let index = 0; index < 2 * MAX_MESSAGES; index++) errors.invalidIfNew("a", "old", ["wrong"]);
  assert.ok(errors.withoutStored({ a: "old" }).empty);
  errors.required("b");
  assert.equal(errors.withoutStored({ a: "old" }).list.length, 1);
  const { causes } = invalidError("", "Pod", "x", errors).status.details!;
  assert.equal(causes!.length, MAX_MESSAGES + 1);
  assert.match(causes!.at(-1)!.message!, /further errors are omitted/);
});

test("a JSON patch moves without copying, and the number of shifted list items is bounded", () => {
  const list = times(100_000, () => 0);
  assert.equal(
    (applyJsonPatch({ a: list }, [{ op: "move", from: "/a", path: "/b" }]) as { b: unknown }).b,
    list,
  );
  const inserts = times(1_000, () => ({ op: "add", path: "/0", value: 1 }));
  assert.throws(() => applyJsonPatch(list, inserts), TOO_LARGE);
});

test("a strategic merge patch can name a list item twice, but not thousands of times", () => {
  const patched = (count: number) =>
    applyStrategicPatch(
      getStruct("core/v1.PodSpec"),
      { containers: [{ name: "c" }] },
      { containers: times(count, (i) => ({ name: "c", env: [{ name: `e${i}` }] })) },
    );
  assert.deepEqual(patched(2), {
    containers: [{ name: "c", env: [{ name: "e1" }, { name: "e0" }] }],
  });
  assert.throws(() => patched(2_000), TOO_LARGE);
});

test("the format duration doesn't backtrack", () => {
  assert.equal(hasFormat("duration", `${"11s".repeat(100)}!`), false);
  assert.equal(hasFormat("duration", `${"0".repeat(30)}1.5s`), true);
});

test("quantities, selectors and indentation are limited", () => {
  assert.equal(canonicalQuantity("1e-9999"), "1e-9");
  for (const text of ["1e9998", "9".repeat(1_000)]) {
    assert.throws(() => canonicalQuantity(text), /numeric part/);
  }
  assert.throws(() => parseLabelSelector(`${"a,".repeat(1_000)}a`), /more than 1000 requirements/);
  const many = parseLabelSelector(`a in (${times(100, (i) => `v${i}`)})`);
  assert.deepEqual([many.matches({ a: "v99" }), many.matches({ a: "v100" })], [true, false]);
  assert.ok(indentJson(`${"[".repeat(900)}1${"]".repeat(900)}`).length < 250_000);
});
