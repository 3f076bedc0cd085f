import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { allSources, ROOT, WORKSPACES } from "./sources.ts";

/**
 * The exports in package.json are a workspace's public API. Everything else can change without
 * affecting other workspaces, so no package exports all of its files.
 */
test("packages export only files that are imported", () => {
  const texts = [...allSources().values()];
  const unused = readdirSync(join(ROOT, "packages")).flatMap((name) => {
    const { exports } = JSON.parse(
      readFileSync(join(ROOT, "packages", name, "package.json"), "utf8"),
    );
    const paths = Object.keys(exports).filter((path) => path !== ".");
    const specifiers = paths.map((path) => `@flotilla/${name}/${path.slice(2)}`);
    return specifiers.filter((specifier) => !texts.some((text) => text.includes(`"${specifier}"`)));
  });
  assert.deepEqual(unused, [], "nobody imports these exports");
});

test("every workspace has named entry points", () => {
  const open = WORKSPACES.filter(({ manifest }) =>
    Object.keys(manifest.exports ?? {}).some((path) => path.includes("*")),
  );
  assert.deepEqual(
    open.map(({ directory }) => directory),
    [],
  );
});
