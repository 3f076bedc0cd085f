import assert from "node:assert/strict";
import { test } from "node:test";
import { MatchConditions } from "./match-conditions.ts";

const object = { metadata: { name: "x" }, list: Array.from({ length: 500 }, (_, index) => index) };
const check = (...expressions: string[]) =>
  new MatchConditions(
    expressions.map((expression, index) => ({ name: `c${index}`, expression })),
  ).check(() => ({
    object,
    oldObject: null,
  }));
/** An expression of more than 500 × 400 steps, which costs more than a single expression may. */
const EXPENSIVE = "object.list.all(a, object.list.all(b, b < 400 || a >= 0))";

test("all conditions must be true; a false one decides even if others fail", () => {
  for (const [expressions, expected] of [
    [[], "match"],
    [["object.metadata.name == 'x'", "oldObject == null"], "match"],
    [["object.metadata.name == 'x'", "oldObject != null"], "no match"],
    [["object.nope == 1", "false"], "no match"],
    [
      ["object.nope == 1"],
      {
        error: "expression 'object.nope == 1' resulted in error: no such key: nope",
        ignorable: true,
      },
    ],
    [
      ["object.nope"],
      {
        error: "expression 'object.nope' resulted in error: must evaluate to bool but got dyn",
        ignorable: true,
      },
    ],
  ] as const) {
    assert.deepEqual(check(...expressions), expected, expressions.join());
  }
});

test("conditions share a cost budget", () => {
  assert.match(
    (check(EXPENSIVE) as { error: string }).error,
    /actual cost limit exceeded$/,
    "one alone may cost a million",
  );
  const affordable = "object.list.all(a, object.list.exists(b, b == 60))";
  assert.equal(check(affordable), "match");
  const verdict = check(...Array.from({ length: 20 }, () => affordable));
  assert.match((verdict as { error: string }).error, /actual cost limit exceeded/);
});
