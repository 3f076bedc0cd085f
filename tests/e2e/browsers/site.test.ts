// Cross-browser tests of the playground, served by a plain file server. `.ci/run` covers most of
// this in Chromium.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { accessibilityViolations } from "@flotilla/testing/accessibility.ts";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import { noFirefox } from "@flotilla/testing/firefox.ts";
import { buildPlaygroundWithDocs } from "@flotilla/testing/programs.ts";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";
import { openTab, type Tab } from "../../../learn/playground/src/testing/tab.ts";

const ROOT = join(import.meta.dirname, "../../..");
/** On a busy host, each browser step may be slow. */
const TIMEOUT_MS = 180_000;

const dir = mkdtempSync(join(tmpdir(), "flotilla-browsers-"));
before(() => void buildPlaygroundWithDocs(dir, "/below/"));
after(() => rmSync(dir, { recursive: true, force: true }));

/** Waits until an element's text matches. */
const shows = (tab: Tab, selector: string, text: RegExp) =>
  eventually(
    `${selector} shows ${text}`,
    async () => text.test(await tab.evaluate(`document.querySelector("${selector}")?.textContent`)),
    TIMEOUT_MS,
  );

/** Clicks on the first button whose name begins with a text, as soon as there is one. */
const click = (tab: Tab, name: string) =>
  eventually(
    `there is a button "${name}"`,
    async () => (await tab.evaluate(CLICK.replace("NAME", name))) === "true",
    TIMEOUT_MS,
  );
const CLICK = `(() => {
  const button = [...document.querySelectorAll("button")].find((one) => (one.ariaLabel ?? one.textContent).startsWith("NAME"));
  button?.click();
  return button !== undefined;
})()`;

const readNodeState = (tab: Tab, node: string) =>
  tab.evaluate(`document.querySelector("[data-node=${node}]").dataset.state`);

/** Exposes the page's Web Worker, so that the test can query the cluster. */
const KEEP_WORKERS =
  "Worker = class extends Worker { constructor(...given) { super(...given); window.cluster = this; } };";
/** Requests the states that the cluster has recorded. */
const STATES = `new Promise((resolve) => {
  cluster.addEventListener("message", ({ data }) => data.id === -1 && resolve(data.text));
  cluster.postMessage({ kind: "request", id: -1, method: "GET", path: "states" });
})`;

test("the documentation has no accessibility violations", async (t) => {
  const site = await serveDirectory(dir, "/below/");
  t.after(() => site.close());
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const page = await browser.newPage();
  for (const path of ["docs/index.html", "docs/guides/playground.html"]) {
    await page.goto(site.address + path, { timeout: TIMEOUT_MS });
    assert.deepEqual(await accessibilityViolations(page), [], path);
  }
});

/**
 * Searches the documentation and opens a result. Each evaluation advances as far as the page is
 * ready.
 */
const SEARCH = `(() => {
  const input = document.querySelector("#localsearch-input");
  if (!input) document.querySelector("#local-search button")?.click();
  else if (input.value === "") {
    input.value = "extraPortMappings";
    input.dispatchEvent(new Event("input"));
  }
  const result = document.querySelector("a.result[href*=cluster-file]");
  result?.click();
  return result !== null;
})()`;

for (const browser of ["chromium", "firefox"] as const) {
  describe(browser, { skip: browser === "firefox" && noFirefox }, () => {
    let tab: Tab;
    let site: Awaited<ReturnType<typeof serveDirectory>>;
    before(async () => {
      site = await serveDirectory(dir, "/below/");
      tab = await openTab(browser);
    });
    after(async () => {
      await tab?.close();
      site?.close();
    });

    test("a killed leader is replaced, and two tabs are isolated from each other", async () => {
      const second = await tab.another();
      for (const one of [tab, second]) {
        await one.open(site.address);
        await shows(one, ".headline", /3\/3 members healthy/);
        await click(one, "Labs");
        await click(one, "Start: etcd leader election");
        await shows(one, ".lab", /Step 1 of/);
      }

      const leaders = await Promise.all([tab, second].map(leaderIn));
      await click(second, "Kill the etcd leader");
      await eventually(
        "another member leads",
        async () => !["", leaders[1]].includes(await leaderIn(second)),
        TIMEOUT_MS,
      );
      await shows(second, ".explanation", /Step \d+ of/);

      await click(second, "Nodes");
      await shows(second, ".nodes", /worker1/);
      await second.evaluate(`document.querySelector("[data-node=worker1] .node-name").click()`);
      await shows(second, ".details", /Stop/);
      await click(second, "Stop");
      await eventually(
        "worker1 is off",
        async () => (await readNodeState(second, "worker1")) === "dead",
        TIMEOUT_MS,
      );

      assert.deepEqual(
        [await readNodeState(tab, "worker1"), await leaderIn(tab)],
        ["running", leaders[0]],
      );
    });

    test("with a seed, a scenario ends in the same states as with `npm run sim`", async () => {
      const scenario =
        "{ seed: 5, speed: 100, objects: [{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }], steps: [after 2s kill etcd-leader] }";
      const simulated = execFileSync(
        process.execPath,
        [join(ROOT, "tests/simulation/main.ts"), "--scenario", scenario, "--seconds", "21"],
        {
          encoding: "utf8",
        },
      );
      await tab.prepare(KEEP_WORKERS);
      await tab.open(`${site.address}docs/index.html`);
      await tab.open(`${site.address}#scenario=${encodeURIComponent(scenario)}`);
      let states: string[] = [];
      await eventually(
        "20 seconds have passed",
        async () => {
          states = JSON.parse(await tab.evaluate(STATES));
          return states.length >= 2;
        },
        TIMEOUT_MS,
      );
      assert.deepEqual(["seed 5", ...states.slice(0, 2)], simulated.trim().split("\n"));
    });

    test("the documentation has a sidebar and copy buttons, and its search leads to a page", async () => {
      await tab.open(`${site.address}docs/getting-started.html`);
      await shows(tab, ".VPSidebar", /Chaos experiments/);
      assert.equal(
        await tab.evaluate(`document.querySelector("button.copy ~ pre") !== null`),
        "true",
      );
      await eventually(
        "the search has found the field",
        async () => (await tab.evaluate(SEARCH)) === "true",
        TIMEOUT_MS,
      );
      await shows(tab, "h1", /Cluster file/);
    });

    test("after the first visit, the playground works offline", async () => {
      await tab.open(site.address);
      await tab.evaluate("navigator.serviceWorker.ready.then(() => {})");
      site.close();
      await tab.open(`${site.address}docs/guides/playground.html`);
      await shows(tab, "main", /Scenarios/);
      await tab.open(site.address);
      await shows(tab, ".headline", /3\/3 members healthy/);
    });
  });
}

/** Returns the etcd leader, or "" if there is none. */
const leaderIn = async (tab: Tab) =>
  /(?<=etcd leader: )cp\d/.exec(
    await tab.evaluate(`document.querySelector(".headline").textContent`),
  )?.[0] ?? "";
