// `npm run check` runs the static checks, and stops at the first that fails.
import { spawnSync } from "node:child_process";
import { exitWithUsage } from "./lib/command.ts";
import { ROOT } from "./lib/repository.ts";

const TSC = "node_modules/typescript/bin/tsc";
const BIOME = "node_modules/@biomejs/biome/bin/biome";

const args = process.argv.slice(2);
const names = args.filter((arg) => arg !== "--fix");

/** The arguments of the Node.js processes that make up each check. */
const CHECKS: Record<string, string[][]> = {
  types: [
    [TSC, "-p", "."],
    [TSC, "-p", "learn/dashboard"],
  ],
  lint: [[BIOME, "check", ...(args.includes("--fix") ? ["--write"] : []), "."]],
  architecture: [["--test", "tests/architecture/*.test.ts"]],
};

if (!names.every((name) => Object.hasOwn(CHECKS, name))) {
  exitWithUsage(`Usage: npm run check -- [--fix] [${Object.keys(CHECKS).join(" | ")}]...
  --fix    format the code and apply the linter's safe fixes`);
}
const selected = Object.entries(CHECKS).filter(
  ([name]) => names.length === 0 || names.includes(name),
);
for (const command of selected.flatMap(([, commands]) => commands)) {
  const { status } = spawnSync(process.execPath, command, { cwd: ROOT, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}
