import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

/** A TypeScript example, followed by its output. */
const EXAMPLE = /```ts\n([\s\S]*?)```\nIt prints:\n```text\n([\s\S]*?)```/;

/** Returns the example with which the README of a library begins, and its output. */
export function readmeExample(readme: string): { code: string; output: string } {
  const [, code, output] = EXAMPLE.exec(readFileSync(readme, "utf8")) ?? [];
  assert.ok(code && output, `${readme} has no example with its output`);
  return { code, output };
}
