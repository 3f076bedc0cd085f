import assert from "node:assert/strict";
import { join, relative } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { COMMAND_BUNDLES } from "../../tools/build/components.ts";
import { ROOT, sources } from "./sources.ts";

/** Matches neither `import type` nor `import()`, which load nothing at the start. */
const STATIC_IMPORT = /^(?:import|export) (?!type )(?:[\w\s{},*$]+ from\s)?"([^"]+)"/gm;

/** Returns the path of a workspace's file, or else the name of the npm package. */
function resolveImport(importer: string, specifier: string): string {
  if (specifier.startsWith(".")) return join(importer, "..", specifier);
  if (!specifier.startsWith("@flotilla/")) return specifier.replace(/\/.*/, "");
  return relative(ROOT, fileURLToPath(import.meta.resolve(specifier)));
}

test("only the chaos controller and the playground load zod when they start", () => {
  const edges = sources()
    .filter(({ isTest }) => !isTest)
    .flatMap(({ path, text }) =>
      [...text.matchAll(STATIC_IMPORT)].map(([, specifier = ""]) => ({
        importer: path,
        imported: resolveImport(path, specifier),
      })),
    );
  const edgesTo = Map.groupBy(edges, ({ imported }) => imported);

  // For each file that loads zod, the shortest chain of imports. The loop also visits new entries.
  const chains = new Map([["zod", "zod"]]);
  for (const [path, chain] of chains) {
    for (const { importer } of edgesTo.get(path) ?? []) {
      if (!chains.has(importer)) chains.set(importer, `${importer} → ${chain}`);
    }
  }

  const programs = [...chains.keys()].filter((path) => path.endsWith("/main.ts")).sort();
  assert.deepEqual(
    programs,
    ["chaos/controller/src/main.ts", "learn/playground/src/main.ts"],
    programs.map((path) => chains.get(path)).join("\n"),
  );
});

test("the CLI imports large commands lazily, from bundles of their own", () => {
  const bundled: string[] = Object.values(COMMAND_BUNDLES);
  const getPackage = (specifier: string) => specifier.split("/", 2).join("/");
  const isLarge = (specifier: string) => bundled.map(getPackage).includes(getPackage(specifier));

  for (const { workspace, path, text, isTest } of sources()) {
    if (workspace !== "cli" || isTest || path === "cli/src/index.ts") continue;

    for (const [, specifier = ""] of text.matchAll(STATIC_IMPORT)) {
      assert.ok(!isLarge(specifier), `${path} must load ${specifier} with import()`);
    }
    for (const [, specifier = ""] of text.matchAll(/\bimport\(\s*"(@flotilla\/[^"]+)"/g)) {
      assert.ok(bundled.includes(specifier), `add ${specifier} to COMMAND_BUNDLES, for ${path}`);
    }
  }
});
