import assert from "node:assert/strict";
import { test } from "node:test";
import { codeOnly, sources } from "./sources.ts";

/**
 * Only these workspaces may use real time, randomness and the environment. All others have them
 * injected.
 */
const EXEMPT_WORKSPACES = ["packages/process"];
/**
 * Exempt files: a main.ts creates the real dependencies, and browser.ts does so for the two
 * programs that run in a browser. hot-path.ts reads the variable that selects a process's gRPC
 * transport. bootcamp-source.ts only has the text of a file in a simulated image.
 */
const EXEMPT_FILES = [
  /^packages\/rpc\/src\/hot-path\.ts$/,
  /\/src\/((etcdctl|crictl|kubectl|envtest|host|cni|relay|watchdog)\/)?main\.ts$/,
  /^learn\/dashboard\/src\/browser\.ts$/,
  /\/images\/bootcamp-source\.ts$/,
];

const BANNED: [RegExp, string][] = [
  [/\bDate\.now\s*\(/, "Date.now: take a Clock"],
  [/\bnew Date\(\s*\)/, "new Date(): take a Clock"],
  [/(?<![.\w])setTimeout\s*\((?!\w+:)/, "setTimeout: take a Clock"],
  [/(?<![.\w])setInterval\s*\((?!\w+:)/, "setInterval: take a Clock"],
  [/\bMath\.random\s*\(/, "Math.random: take a Random"],
  [/\bprocess\.env\b/, "process.env: take a configuration"],
  [/\bconsole\.(log|error|warn|info)\s*\(/, "console: take a Logger"],
];

test("time, randomness and the environment are injected", () => {
  const violations: string[] = [];
  for (const source of sources()) {
    if (
      source.isTest ||
      EXEMPT_WORKSPACES.includes(source.workspace) ||
      EXEMPT_FILES.some((m) => m.test(source.path))
    ) {
      continue;
    }
    codeOnly(source.text)
      .split("\n")
      .forEach((line, i) => {
        for (const [pattern, why] of BANNED) {
          if (pattern.test(line)) violations.push(`${source.path}:${i + 1}: ${why}`);
        }
      });
  }
  assert.deepEqual(violations, []);
});

/** Workspaces that parse API objects, in which users can store 64-bit integers. */
const READS_OBJECTS =
  /^(packages\/(api|cel|client|controller|explain|kube-cel|kubectl)|services\/(apiserver|controller-manager|scheduler))$/;

test("API objects are parsed with readJson, because JSON.parse rounds large integers", () => {
  const rounding = sources().filter(
    ({ workspace, text, isTest }) =>
      !isTest && READS_OBJECTS.test(workspace) && /\bJSON\.parse\b/.test(codeOnly(text)),
  );
  assert.deepEqual(
    rounding.map(({ path }) => path),
    [],
  );
});

test("a comment explains each cast that the compiler cannot check", () => {
  const uncommented = sources()
    .filter(({ isTest }) => !isTest)
    .flatMap(({ path, text }) => {
      const lines = text.split("\n");
      const explained = (at: number) =>
        lines[at]!.includes("//") || /^\s*(\/\/|\/?\*)/.test(lines[at - 1]!);
      return lines.flatMap((line, at) =>
        line.includes("as unknown as") && !explained(at) ? [`${path}:${at + 1}`] : [],
      );
    });
  assert.deepEqual(
    uncommented,
    [],
    "give the value its right type, or say in a comment why the types cannot",
  );
});

test("the API server takes its etcd keys from etcd-keys.ts", () => {
  const withKeys = sources().filter(
    ({ workspace, text }) =>
      workspace === "services/apiserver" &&
      /["'`]\/registry\b/.test(text.replace(/\/\*\*[\s\S]*?\*\//g, "")),
  );
  assert.deepEqual(
    withKeys.map(({ path }) => path),
    [],
  );
});

test("private members are declared with `private`, not with #", () => {
  const others = sources().filter(({ text }) => /\bthis\.#/.test(text));
  assert.deepEqual(
    others.map(({ path }) => path),
    [],
  );
});
