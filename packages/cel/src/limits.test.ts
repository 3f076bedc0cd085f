import assert from "node:assert/strict";
import { test } from "node:test";
import { compile } from "./compile.ts";
import { CostError } from "./errors.ts";
import { toJson } from "./json.ts";
import { STRING } from "./types.ts";

const run = (expression: string, text = "") =>
  compile(expression, { variables: { text: STRING } }).evaluate({ text });
const LONG = "x".repeat(300_000);
const DOUBLED = `[[1]]${".map(x, [x, x])".repeat(28)}`;

test("long bytes are converted to JSON", () => {
  assert.equal(toJson(run("bytes(text)", LONG)), btoa(LONG));
});

test("work that upstream's costs leave out is limited, too", () => {
  for (const call of [
    "text.size() > 0",
    "bytes(text) != b''",
    "text.startsWith(text)",
    "text.find('') == ''",
    "text.find('^y') == ''",
    "timestamp(i).getHours('Asia/Tokyo') >= 0",
  ]) {
    assert.throws(() => run(`lists.range(20000).all(i, ${call})`, LONG), CostError, call);
  }
  assert.throws(() => run("text.replace('x', text)", "x".repeat(10_000)), CostError);
  assert.equal(run("text.size()", `${LONG}😀`), 300_001n);
});

test("a value that contains the same list many times can't be serialized", () => {
  assert.throws(() => toJson(run(DOUBLED)), CostError);
  assert.throws(() => run(`dyn(${DOUBLED}).flatten(30)`), CostError);
  assert.throws(() => run(`'%s'.format([${DOUBLED}])`), CostError);
});

test("compiling is limited: errors, types and regular expressions", () => {
  assert.throws(() => run("#".repeat(50_000)), /more errors were truncated$/);
  assert.throws(() => run(`[1]${".map(x, {x: x})".repeat(28)} == 1`), /type is too complex/);
  assert.throws(() => run("'a'.matches(text)", "a{1000}".repeat(1_000)), /expression too large/);
  assert.equal(run("'ab'.matches(text)", "^[({]{0,1000}(a{1,10}b){1,100}$"), true);
});

test("the work of regular expressions is limited, whether it is compiling or matching", () => {
  assert.throws(
    () => run("lists.range(300).all(i, !''.matches(string(i) + '.{1000}'))"),
    CostError,
  );
  assert.throws(
    () => run("'a'.matches(text)", `(?i)${"[B-\\x{1e900}]".repeat(4)}`),
    /expression too large/,
  );
  assert.equal(run("'ЯБ'.matches(text)", "(?i)^[а-яё]+$"), true);
  assert.equal(run("text.matches('^[a-z]*$')", LONG), true);
});

test("evaluations that share a budget also share the limit on their work", () => {
  const program = compile("text.size() > 0", { variables: { text: STRING } });
  const budget = { left: 1e6, workChars: 49_500_000 };
  assert.equal(program.evaluate({ text: LONG }, { budget }), true);
  assert.throws(() => program.evaluate({ text: LONG }, { budget }), CostError);
});
