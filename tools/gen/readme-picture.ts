// Records the README's picture from the playground at a URL: its nodes, its workloads, and an
// election. Needs Chromium and ImageMagick.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launchBrowser, loadPage } from "@flotilla/testing/browser.ts";
import type { Page } from "playwright-core";
import { exitWithUsage, run } from "../lib/command.ts";

const OUTPUT = "docs/images/failover.gif";
const VIEWPORT = { width: 1200, height: 680 };
/** On a busy host, each browser step may be slow. */
const TIMEOUT_MS = 240_000;
/** The playground's actual speed only says how busy the recording host is. */
const HIDE_SPEED =
  '{ const sheet = new CSSStyleSheet(); sheet.insertRule(".actual-speed { display: none }"); document.adoptedStyleSheets.push(sheet); }';
/** How long a reader sees a whole view, and one step of the election. */
const SHOWN_MS = { view: 2500, step: 1100 };

/** Returns a Deployment and its Service. */
function createApplication(name: string, image: string, replicas: number, port: number): object[] {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image }] } };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port }] },
    },
  ];
}

const SCENARIO = {
  objects: [
    ...createApplication("web", "nginx", 4, 80),
    ...createApplication("api", "nginx", 3, 80),
    ...createApplication("cache", "redis", 1, 6379),
  ],
};

/** @param capture adds a frame to the picture */
async function record(page: Page, capture: (shownMs: number) => Promise<void>): Promise<void> {
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const healthy = page.getByRole("heading", { name: /3\/3 members healthy/ });
  await healthy.waitFor();
  await page.locator('.pod[data-state="ready"]').first().waitFor();
  await page.locator('.pod:not([data-state="ready"])').first().waitFor({ state: "detached" });
  await capture(SHOWN_MS.view);
  await button("Workloads").click();
  await page.getByText("web: 4 endpoints").click();
  await capture(SHOWN_MS.view);
  await button("Kill the etcd leader").click();
  await page.locator(".summary", { hasText: "was elected" }).waitFor();
  await healthy.waitFor();
  const next = button("Next step");
  while ((await next.getAttribute("aria-disabled")) === "false") {
    await capture(SHOWN_MS.step);
    await next.click();
  }
  await capture(SHOWN_MS.view);
}

const [url = exitWithUsage("Usage: node tools/gen/readme-picture.ts URL")] = process.argv.slice(2);
const dir = mkdtempSync(join(tmpdir(), "flotilla-picture-"));
const browser = await launchBrowser();
try {
  const page = await browser.newPage({
    viewport: VIEWPORT,
    locale: "en-US",
    reducedMotion: "reduce",
  });
  const frames: string[] = [];
  page.setDefaultTimeout(TIMEOUT_MS);
  await loadPage(page, `${url}#scenario=${encodeURIComponent(JSON.stringify(SCENARIO))}`);
  await page.evaluate(HIDE_SPEED);
  await record(page, async (shownMs) => {
    const path = join(dir, `${frames.length}.png`);
    await page.screenshot({ path });
    frames.push("-delay", String(shownMs / 10), path);
  });
  run("convert", [...frames, "+dither", "+remap", "-layers", "Optimize", "-loop", "0", OUTPUT]);
  console.log(`Wrote ${OUTPUT}`);
} finally {
  await browser.close();
  rmSync(dir, { recursive: true });
}
