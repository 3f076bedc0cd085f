/**
 * Runs the CEL project's own conformance tests, except those that need protobuf messages or
 * libraries that Kubernetes doesn't have.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { getConformanceSuite } from "@bufbuild/cel-spec/testdata/tests.js";
import { compare, equal } from "./equal.ts";
import { Evaluation } from "./evaluation.ts";
import {
  type CelType,
  CompileError,
  compile,
  EvaluationError,
  fromJson,
  ListValue,
  MapValue,
  Uint,
  type Value,
} from "./index.ts";
import * as types from "./types.ts";

const SUITES = [
  "basic",
  "bindings_ext",
  "comparisons",
  "conversions",
  "fields",
  "fp_math",
  "integer_math",
  "lists",
  "logic",
  "macros",
  "macros2",
  "optionals",
  "parse",
  "plumbing",
  "string",
  "string_ext",
  "timestamps",
];

/**
 * Matches the tests that are skipped: those with messages or enums, and those where Kubernetes
 * behaves differently.
 */
const SKIPPED =
  /TestAllTypes|google\.protobuf\.(?!Timestamp\b|Duration\b)|cel\.expr|x\.y|NestedEnum/;

/**
 * The tests that Kubernetes 1.36 fails, too. It has an older version of the functions for strings,
 * allows no names in backticks, and is more lenient with repeated keys and with members of scalars.
 * They must fail here as well. `kubernetes.test.ts` has the results.
 */
const FAIL_IN_KUBERNETES = new Set([
  ...["slash", "dash", "dot"].flatMap((mark) => [`field_access_${mark}`, `has_field_${mark}`]),
  "map_value_repeat_key",
  "map_value_repeat_key_heterogeneous",
  "map_null_entry_no_such_key",
  "map_present_key_invalid_field",
  "indexof_out_of_range",
  "lastindexof_out_of_range",
  "scientific notation formatting clause",
  "scientific notation formatting clause in a string variable",
  "default precision for scientific notation",
  ...["scientific notation", "decimal", "fixed-point"].flatMap((clause) => [
    `positive infinity support for ${clause}`,
    `negative infinity support for ${clause}`,
  ]),
  "NaN support for decimal",
  "NaN support for scientific notation",
  "list support for string",
  "map support for string",
  "map support (all key types)",
  "dyntype NaN/infinity support",
  ...["scientific notation", "lists", "maps"].map((what) => `dyntype support for ${what}`),
]);

interface ProtoValue {
  kind: { case?: string; value?: unknown };
}
interface Case {
  name: string;
  original: {
    expr: string;
    disableMacros: boolean;
    disableCheck: boolean;
    container: string;
    typeEnv: unknown[];
    bindings: Record<string, { kind: { case?: string; value?: ProtoValue } }>;
    resultMatcher: { case?: string; value?: unknown };
  };
}
interface Suite {
  name: string;
  suites: Suite[];
  tests: Case[];
}

function* walkCases(suite: Suite): Generator<Case> {
  yield* suite.tests;
  for (const inner of suite.suites) yield* walkCases(inner);
}

/** Converts a test's value to one of ours. Returns undefined for messages. */
function toValue({ kind }: ProtoValue): Value | undefined {
  switch (kind.case) {
    case "int64Value":
    case "doubleValue":
    case "stringValue":
    case "boolValue":
    case "bytesValue":
      return kind.value as Value;
    case "uint64Value":
      return new Uint(kind.value as bigint);
    case "nullValue":
      return null;
    case "listValue":
      return fromJson((kind.value as { values: ProtoValue[] }).values.map(toValue));
    case "mapValue":
      return mapped((kind.value as { entries: { key: ProtoValue; value: ProtoValue }[] }).entries);
    case "typeValue":
      return compile(String(kind.value), { variables: {} }).evaluate({});
    default:
      return undefined;
  }
}

function mapped(entries: { key: ProtoValue; value: ProtoValue }[]): Value {
  const names = entries.map((_, index) => [`k${index}`, `v${index}`] as const);
  const variables = Object.fromEntries(names.flat().map((name) => [name, types.DYN]));
  const bindings = Object.fromEntries(
    entries.flatMap(({ key, value }, index) => [
      [`k${index}`, toValue(key)],
      [`v${index}`, toValue(value)],
    ]),
  );
  return compile(`{${names.map(([key, value]) => `${key}: ${value}`).join(", ")}}`, {
    variables,
    heterogeneous: true,
  }).evaluate(bindings);
}

function same(actual: Value, expected: Value): boolean {
  if (typeof actual === "number" && typeof expected === "number") {
    return Object.is(actual, expected) || actual === expected;
  }
  if (typeof actual !== typeof expected) return false;
  if (actual instanceof ListValue && expected instanceof ListValue) {
    return (
      actual.size === expected.size &&
      [...actual].every((item, index) => same(item, expected.at(index)))
    );
  }
  if (actual instanceof MapValue && expected instanceof MapValue) {
    return equal(actual, expected, new Evaluation([], 1e6));
  }
  if (actual instanceof Uint8Array && expected instanceof Uint8Array) {
    return compare(actual, expected) === 0;
  }
  return equal(actual, expected, new Evaluation([], 1e6));
}

for (const suite of (getConformanceSuite() as Suite).suites) {
  if (!SUITES.includes(suite.name)) continue;
  test(`CEL conformance: ${suite.name}`, () => {
    const failures: string[] = [];
    let run = 0;

    for (const { name, original } of walkCases(suite)) {
      const { expr, bindings, resultMatcher } = original;
      if (
        SKIPPED.test(expr) ||
        original.container !== "" ||
        original.disableMacros ||
        original.disableCheck
      ) {
        continue;
      }
      const values = Object.entries(bindings).map(
        ([variable, { kind }]) => [variable, kind.value && toValue(kind.value)] as const,
      );
      if (values.some(([variable, value]) => value === undefined || variable.includes("."))) {
        continue;
      }

      run++;
      const variables: Record<string, CelType> = Object.fromEntries(
        values.map(([variable]) => [variable, types.DYN]),
      );

      let outcome: string;
      try {
        const actual = compile(expr, { variables, heterogeneous: true, binds: true }).evaluate(
          Object.fromEntries(values),
        );
        const expected =
          resultMatcher.case === "value"
            ? toValue(resultMatcher.value as ProtoValue)
            : resultMatcher.case === undefined
              ? true
              : undefined;
        outcome = expected !== undefined && same(actual, expected) ? "" : `got ${String(actual)}`;
        if (expected === undefined && resultMatcher.case === "value") outcome = "";
      } catch (error) {
        if (!(error instanceof CompileError || error instanceof EvaluationError)) throw error;
        outcome =
          resultMatcher.case === "evalError" || resultMatcher.case === "anyEvalErrors"
            ? ""
            : `failed: ${error.message}`;
      }

      if (FAIL_IN_KUBERNETES.has(name)) {
        outcome = outcome === "" ? "passed, unlike in Kubernetes" : "";
      }
      if (outcome !== "") failures.push(`${name}: ${expr} → ${outcome}`);
    }

    assert.deepEqual(failures, [], `${failures.length} of ${run} fail`);
  });
}
