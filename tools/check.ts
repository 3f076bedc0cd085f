// `npm run check` runs the static checks, and stops at the first that fails.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { exitWithUsage } from "./lib/command.ts";
import { ROOT, workspaces } from "./lib/repository.ts";

const TSC = "node_modules/typescript/bin/tsc";
const BIOME = "node_modules/@biomejs/biome/bin/biome";
const CHECKS = ["types", "lint", "architecture"];
/** The directories with a tsconfig.json. The dashboard has its own, for JSX and the DOM. */
const PROJECTS = [".", "learn/dashboard"];
const USAGE = `Usage: npm run check -- [--fix] [${CHECKS.join(" | ")}]... [WORKSPACE]...
  --fix        format the code and apply the linter's safe fixes
  WORKSPACE    limit types and lint to a workspace, such as services/dns`;

function runOrExit(...nodeArgs: string[]): void {
  const { status } = spawnSync(process.execPath, nodeArgs, { cwd: ROOT, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * Returns the directory of a TypeScript project that covers a workspace and the files that it
 * imports. The project is generated, because tsc can't check only a part of the root project.
 */
function prepareProject(workspace: string): string {
  if (PROJECTS.includes(workspace)) return workspace;

  const directory = join(ROOT, "node_modules/.cache/types", workspace);
  const config = {
    extends: join(ROOT, "tsconfig.json"),
    compilerOptions: { tsBuildInfoFile: ".tsbuildinfo" },
    include: [join(ROOT, workspace)],
  };
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify(config));
  return directory;
}

const isWorkspace = (path: string) => workspaces().some(({ directory }) => directory === path);

const args = process.argv.slice(2);
const names = args.filter((arg) => CHECKS.includes(arg));
const selected = names.length > 0 ? names : CHECKS;
const directories = args
  .filter((arg) => arg !== "--fix" && !CHECKS.includes(arg))
  .map((path) => relative(ROOT, resolve(ROOT, path)));
if (!directories.every(isWorkspace)) exitWithUsage(USAGE);

if (selected.includes("types")) {
  const projects = directories.length > 0 ? directories.map(prepareProject) : PROJECTS;
  for (const project of projects) runOrExit(TSC, "-p", project);
}
if (selected.includes("lint")) {
  const flags = args.includes("--fix") ? ["--write"] : [];
  const paths = directories.length > 0 ? directories : ["."];
  // Formatting comes first, because a statement that it wraps then needs braces.
  if (flags.length > 0) runOrExit(BIOME, "format", ...flags, ...paths);
  runOrExit(BIOME, "check", ...flags, ...paths);
}
if (selected.includes("architecture")) runOrExit("--test", "tests/architecture/*.test.ts");
