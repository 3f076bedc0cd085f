import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { withNativeStages } from "../../tools/release/images.ts";
import { ROOT } from "./sources.ts";

const dockerfile = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8");

test("Docker gets every file that deploy/Dockerfile copies", () => {
  const included = [...readFileSync(join(ROOT, ".dockerignore"), "utf8").matchAll(/^!(.+)$/gm)].map(
    ([, path]) => path!,
  );
  const copied = [...dockerfile.matchAll(/^COPY (?!--from)(\S+) /gm)]
    .map(([, path]) => path!)
    .filter((path) => path !== ".");
  assert.ok(copied.length > 0);
  const missing = copied.filter(
    (path) => !included.some((each) => path === each || path.startsWith(`${each}/`)),
  );
  assert.deepEqual(missing, [], "add them to .dockerignore");
});

test("a cross-architecture build installs dependencies and bundles natively", () => {
  const stages = [
    ...withNativeStages(dockerfile).matchAll(/^FROM --platform=\$BUILDPLATFORM \S+ AS (\w+)$/gm),
  ].map(([, stage]) => stage);
  assert.deepEqual(stages, ["manifests", "bundles"]);
});
