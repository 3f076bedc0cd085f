/**
 * The expected results are those of kube-apiserver 1.36.2. Some differ from the newest
 * specification of CEL.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compile, DYN, toJson, typeText } from "./index.ts";

const program = (expression: string) =>
  compile(expression, { variables: { object: DYN, oldObject: DYN } });

test("expressions have the results that they have in Kubernetes", () => {
  for (const [expression, expected] of [
    ["has(oldObject.name)", false],
    ["oldObject.?spec.a.orValue(1)", 1],
    ["{true: dyn(0)}[?true].absent.hasValue()", false],
    ["object.?name.orValue(object.missing)", "a"],
    ["object.name.orValue('x')", "a"],
    ["[1, 2].first().value() + [1, 2].last().value()", 3],
    ["[].first().hasValue()", false],
    ["{'a': 1, 'a': 2}.a", 2],
    ["'abc'.indexOf('c', 9)", -1],
    ["'abc'.lastIndexOf('c', 3)", -1],
    ["duration('1.5s').getMilliseconds()", 1500],
    ["string(1234567.0)", "1.234567e+06"],
    [
      "'%s'.format([[1, 'a', 1.5, null, duration('1s')]])",
      '[1, "a", 1.500000, null, duration("1s")]',
    ],
    ["'%s'.format([{'b': 'x', 'a': 1}])", '{"a":1, "b":"x"}'],
    [
      "'%f %e %f'.format([1234567.5, 12345.678, double('inf')])",
      "1,234,567.500000 1.234568×10⁰⁴ ∞",
    ],
  ] as const) {
    assert.equal(
      toJson(program(expression).evaluate({ object: { name: "a" }, oldObject: null })),
      expected,
      expression,
    );
  }
});

test("expressions have the types that they have in Kubernetes", () => {
  for (const [expression, expected] of [
    ["object.?a.orValue('x')", "dyn"],
    ["object.a[?'x'].orValue('')", "string"],
    ["optional.none().orValue(1)", "int"],
    ["[] + [1]", "list(int)"],
    ["[1] + [object.a]", "list(dyn)"],
  ] as const) {
    assert.equal(typeText(program(expression).type), expected, expression);
  }
});

test("a conversion of a constant that fails is found without running the expression", () => {
  for (const [expression, expected] of [
    ["true || int('x') == 1", "type conversion error from 'string' to 'int'"],
    ["uint(int('-1'))", "unsigned integer overflow"],
    ["duration(string('x'))", "type conversion error from 'string' to 'google.protobuf.Duration'"],
    ["int('x' + 'y')", undefined],
    ["int(object.name) + int('1')", undefined],
  ] as const) {
    assert.equal(program(expression).constantProblem, expected, expression);
  }
});

test("expressions that Kubernetes rejects don't compile", () => {
  for (const [expression, expected] of [
    ["cel.bind(x, 1, x)", "1:1: undeclared reference to 'cel'"],
    ["'abc'.reverse()", "1:14: found no matching overload for 'reverse' applied to 'string.()'"],
    ["[1, dyn('a')]", "1:8: expected type 'int' but found 'dyn'"],
    ["duration('1x')", "1:10: invalid duration argument"],
    [
      "'%d'.format(['a'])",
      "1:14: error during formatting: decimal clause can only be used on integers, was given string",
    ],
    [
      "'%s'.format(['a','b'])",
      "1:12: too many arguments supplied to string.format (expected 1, got 2)",
    ],
    ["object.metadata.`name`", "1:17: unsupported syntax: '`'"],
    [
      "{",
      "1:2: Syntax error: mismatched input '<EOF>' expecting {'[', '{', '}', '(', '.', ',', '-', '!', '?', 'true'",
    ],
  ] as const) {
    assert.throws(
      () => program(expression),
      ({ message }: Error) => message.startsWith(`ERROR: <input>:${expected}`),
      expression,
    );
  }
});
