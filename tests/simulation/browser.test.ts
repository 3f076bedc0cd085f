import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { buildForBrowser } from "@flotilla/testing/programs.ts";
import { simulateCluster } from "./in-worker.ts";

const SEED = 7;
const dir = mkdtempSync(join(tmpdir(), "flotilla-browser-"));
after(() => rmSync(dir, { recursive: true, force: true }));

// The components then get their hashes, buffers and checksums from learn/playground/src/shims.
test("a cluster that is built for browsers does the same as in Node, to the last line of the trace", async () => {
  const file = join(dir, "simulate.mjs");
  buildForBrowser(join(import.meta.dirname, "simulate.ts"), file);
  const program = `
    const { simulateCluster } = await import(${JSON.stringify(pathToFileURL(file).href)});
    console.log(JSON.stringify(await simulateCluster({ seed: ${SEED} })));
    process.exit();`;
  const inBrowser = JSON.parse(
    execFileSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" }),
  );
  assert.deepEqual(inBrowser, await simulateCluster({ seed: SEED }));
});
