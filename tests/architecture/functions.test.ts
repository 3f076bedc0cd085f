import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { Node, SourceFile } from "typescript/unstable/ast";
import { API } from "typescript/unstable/sync";
import { ROOT, type Source, sources } from "./sources.ts";

/** A function of this length fits on a screen. Add other workspaces once they comply. */
const LIMIT_LINES = 60;
const STRICT_WORKSPACES = ["services/controller-manager", "services/kubelet", "services/scheduler"];
/** The limit in all other workspaces. */
const OTHERS_LINES = 100;

test(`no function of the controllers, the kubelet and the scheduler is longer than ${LIMIT_LINES} lines, and no other than ${OTHERS_LINES}`, () => {
  // Shorter files can't have a function that is too long.
  const checked = sources().filter(({ path, text }) => !path.endsWith(".test.ts") && text.split("\n").length > LIMIT_LINES);
  const all = functionsOf(checked);
  assert.ok(all.length > checked.length, "the functions are found");
  const isLong = ({ at, lines }: Measured) =>
    lines > (STRICT_WORKSPACES.some((workspace) => at.startsWith(`${workspace}/`)) ? LIMIT_LINES : OTHERS_LINES);
  const long = all.filter(isLong).map(({ at, lines }) => `${at}: ${lines} lines; consider splitting it`);
  assert.deepEqual(long, []);
});

interface Measured {
  /** The path and the first line. */
  at: string;
  lines: number;
}

/** Returns all functions, methods and constructors with a body, each with its length from the first to the last line. */
function functionsOf(files: readonly Source[]): Measured[] {
  const config = join(ROOT, "functions.json");
  // Only these files are parsed. Without the libraries and their imports, that takes a second.
  const project = { compilerOptions: { noLib: true, noResolve: true, types: [] }, files: files.map(({ path }) => path) };
  const readFile = (path: string) => (path === config ? JSON.stringify(project) : undefined);
  const api = new API({ cwd: ROOT, fs: { readFile, fileExists: (path) => path === config || undefined } });
  try {
    const { program } = api.updateSnapshot({ openProjects: [config] }).getProject(config)!;
    return files.flatMap(({ path, text }) => measure(path, text, program.getSourceFile(join(ROOT, path))!));
  } finally {
    api.close();
  }
}

function measure(path: string, text: string, file: SourceFile): Measured[] {
  const found: Measured[] = [];
  const lineAt = (position: number) => text.slice(0, position).split("\n").length;
  const visit = (node: Node): void => {
    if ("parameters" in node && "body" in node && node.body) {
      const first = lineAt(node.getStart(file));
      found.push({ at: `${path}:${first}`, lines: lineAt(node.end) - first + 1 });
    }
    node.forEachChild(visit);
  };
  visit(file);
  return found;
}
