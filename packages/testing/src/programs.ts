import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))));
/** `npm test` builds all components before it runs tests, and then sets this variable. */
const isBuilt = process.env["FLOTILLA_TEST_BUILT"] !== undefined;

/**
 * Returns the file with which Node runs a component, such as "apiserver". This is its source if the
 * test was not started by `npm test`, because the last build may be old. What `npm test` has built
 * starts several times as fast.
 */
export function getProgram(component: string): string {
  const built = join(ROOT, `dist/${component}.mjs`);
  return isBuilt && existsSync(built) ? built : join(ROOT, `services/${component}/src/main.ts`);
}

const build = (...args: string[]) =>
  execFileSync(process.execPath, [join(ROOT, "tools/build/main.ts"), ...args], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });

/**
 * Builds the playground into a directory, without the documentation, which takes several times as
 * long to build.
 */
export const buildPlayground = (directory: string): string =>
  build("playground", "--fast", "--no-docs", directory);

/**
 * Builds the playground and the documentation.
 * @param base the URL path under which the directory will be served
 */
export const buildPlaygroundWithDocs = (directory: string, base: string): string =>
  build("playground", "--fast", "--base", base, directory);

/** Bundles a program for browsers, into one file. */
export const buildForBrowser = (program: string, file: string): string =>
  build("playground", "--entry", program, file);

/** Returns the Node.js APIs without a shim that the playground's bundle refers to. */
export const missingNodeApis = (): string[] =>
  build("playground", "--list-missing-apis").trim().split("\n");

/** Returns the directory of the built dashboard. */
export function builtDashboard(): string {
  if (!isBuilt) build("dashboard");
  return join(ROOT, "dist/dashboard");
}
