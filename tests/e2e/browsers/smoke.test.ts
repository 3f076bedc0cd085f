// learn/playground/src/browser.test.ts tests the playground in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { noFirefox } from "@flotilla/testing/firefox.ts";
import { buildPlayground } from "@flotilla/testing/programs.ts";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";
import { openTab } from "../../../learn/playground/src/testing/tab.ts";

test("the playground's cluster starts in Firefox", { skip: noFirefox }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-browsers-smoke-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  buildPlayground(directory);
  assert.match(
    readFileSync(join(directory, "THIRD_PARTY_NOTICES.txt"), "utf8"),
    /^preact .*^yaml /ms,
  );
  const site = await serveDirectory(directory, "/below/");
  t.after(() => site.close());
  const tab = await openTab("firefox");
  t.after(() => tab.close());
  await tab.open(site.address);
  const headline = () => tab.evaluate("document.querySelector('.headline')?.textContent");
  await eventually("etcd has elected a leader", async () =>
    /3\/3 members healthy/.test(await headline()),
  );
});
