import assert from "node:assert/strict";
import { test } from "node:test";
import { sources } from "./sources.ts";

/**
 * A catch clause or a callback of Promise.catch, up to the next line that is indented no deeper.
 * This relies on the formatter.
 */
const HANDLER =
  /^( *)(?=\S)(?=.*(?:\} catch(?: \((\w+).*\))?|\.catch\((?:async )?\((\w*).*\) =>) \{\n((?:\1 +.*\n|\n)*))/gm;
const THROW = /throw new [\w.]+\([\s\S]*?\);(?: \/\/.*)?$/gm;

/**
 * Returns the statements in error handlers that throw a new error which neither has a `cause` nor
 * gets the caught error as an argument.
 */
function throwsWithoutCause(text: string): string[] {
  return [...text.matchAll(HANDLER)].flatMap(([, , inClause, inCallback, body = ""]) => {
    const keepsCause = new RegExp(
      `\\bcause\\b|, ${inClause || inCallback || "cause"}(?: as \\w+)?\\);`,
    );
    return (body.match(THROW) ?? []).filter((statement) => !keepsCause.test(statement));
  });
}

// Biome's useErrorCause only accepts the options as the second argument, where many error classes
// have a code or a reason.
test("an error that is thrown in a catch block keeps the caught error as its cause", () => {
  const found = sources()
    .filter(({ text, isTest }) => !isTest && text.includes("catch") && text.includes("throw new"))
    .flatMap(({ path, text }) =>
      throwsWithoutCause(text).map((statement) => `${path}: ${statement}`),
    );
  assert.deepEqual(found, [], "pass { cause: error } to the constructor");
});

test("the check finds a dropped cause in both kinds of handlers, and nowhere else", () => {
  const text = `
try {
  throw new Error("in try");
} catch (error) {
  if (a) throw new RpcError(code, "kept", {}, { cause: error });
  if (b) throw new DamagedFileError(file, error as Error);

  throw new Error(error.message);
}
await work().catch(() => {
  throw new Error("ignored");
});
throw new Error("outside");
`;
  assert.deepEqual(throwsWithoutCause(text), [
    "throw new Error(error.message);",
    'throw new Error("ignored");',
  ]);
});
