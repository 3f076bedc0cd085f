// Opens the playground, whose cluster runs in the browser, and measures load time on a laptop and a
// phone, download size, and the frame rate while pods change.
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import { buildPlayground } from "@flotilla/testing/programs.ts";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";
import { median, round } from "./measure.ts";
import { firstRenderMs, markedMs, measureFrameRate } from "./rendering.ts";

const NODES = 6;
/** Thirty pods can take a long time on a busy host. */
const TIMEOUT_MS = 180_000;
const PODS = 30;
/** How long frames are measured while pods start or are replaced. */
const MOVING_SECONDS = 6;
/** The CPU slowdown factor for a phone. Lighthouse uses the same value. */
const PHONE_SLOWDOWN = 4;
/** A throttled renderer is stopped for a fraction of each period. */
const PERIOD_MS = 20;

const LAPTOP: BrowserContextOptions = { viewport: { width: 1280, height: 800 } };
const PHONE: BrowserContextOptions = {
  viewport: { width: 390, height: 844 },
  deviceScaleFactor: 2,
  isMobile: true,
  hasTouch: true,
};

/** An init script that keeps a reference to the worker and sets a mark when all nodes are Ready. */
const MARK_READY = `
  const ready = new Set();
  Worker = class extends Worker {
    constructor(...args) {
      super(...args);
      window.cluster = this;
      const listener = ({ data }) => {
        if (data.kind !== "text") return;
        for (const [key, entry] of Object.entries(JSON.parse(data.text).entries)) if (key.startsWith("node/") && entry?.ready) ready.add(key);
        if (ready.size < ${NODES}) return;
        performance.mark("ready");
        this.removeEventListener("message", listener);
      };
      this.addEventListener("message", listener);
    }
  };`;

/** @param args how often the site is opened on each device */
export default async function bench([pageLoads = "5"]: string[] = []): Promise<
  Record<string, unknown>
> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-bench-site-"));
  buildPlayground(dir);
  const site = await serveDirectory(dir);
  const browser = await launchBrowser();
  try {
    return {
      controlPlaneKb: measureAssets(dir, /^cluster-(main|chunk)-.*\.js\.br$/),
      allScriptsKb: measureAssets(dir, /\.js\.br$/),
      laptop: await opened(browser, site.address, Number(pageLoads), LAPTOP),
      phone: await opened(browser, site.address, Number(pageLoads), PHONE, PHONE_SLOWDOWN),
      moving: await movingPods(browser, site.address),
    };
  } finally {
    await browser.close();
    site.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

const measureAssets = (dir: string, names: RegExp): number =>
  Math.round(
    readdirSync(join(dir, "assets"))
      .filter((name) => names.test(name))
      .reduce((sum, name) => sum + statSync(join(dir, "assets", name)).size, 0) / 1000,
  );

/** Opens the playground repeatedly, each time in a new browser context. Returns the medians. */
async function opened(
  browser: Browser,
  address: string,
  pageLoads: number,
  device: BrowserContextOptions,
  slowdown = 1,
) {
  const found: { firstMs: number; readyMs: number; cpuMs: number }[] = [];

  for (let at = 0; at < pageLoads; at++) {
    const context = await browser.newContext(device);
    const page = await context.newPage();
    // From this page on, the browser reuses the renderer process.
    await page.goto(`${address}THIRD_PARTY_NOTICES.txt`);

    const renderer = await newestRenderer(browser);
    const stopThrottling = slowDown(renderer.id, slowdown);
    await page.addInitScript(MARK_READY);
    const firstMs = await firstRenderMs(page, address);
    const readyMs = await markedMs(page, "ready");
    stopThrottling();

    const { id, cpuTime } = await newestRenderer(browser);
    if (id !== renderer.id) {
      throw new Error("the browser has changed the page's process, which was slowed down");
    }
    found.push({ firstMs, readyMs, cpuMs: (cpuTime - renderer.cpuTime) * 1000 });
    await context.close();
  }

  const getMedian = (metric: keyof (typeof found)[0]) =>
    Math.round(median(found.map((one) => one[metric])));
  return {
    firstPaintMs: getMedian("firstMs"),
    readyMs: getMedian("readyMs"),
    cpuMs: getMedian("cpuMs"),
  };
}

/** Returns the renderer process of the newest page and its CPU time in seconds. */
async function newestRenderer(browser: Browser): Promise<{ id: number; cpuTime: number }> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  return renderers.reduce((newest, one) => (one.id > newest.id ? one : newest));
}

/**
 * Throttles a process and all its threads with SIGSTOP and SIGCONT. The browser's own throttling
 * covers the page but not its workers. Returns a function that stops throttling.
 */
function slowDown(pid: number, factor: number): () => void {
  if (factor === 1) return () => {};
  const pause = () => {
    process.kill(pid, "SIGSTOP");
    timer = setTimeout(resume, PERIOD_MS * (1 - 1 / factor));
  };
  const resume = () => {
    process.kill(pid, "SIGCONT");
    timer = setTimeout(pause, PERIOD_MS / factor);
  };
  let timer = setTimeout(pause);
  return () => {
    clearTimeout(timer);
    process.kill(pid, "SIGCONT");
  };
}

/** Starts 30 pods, then replaces all of them at once. */
async function movingPods(browser: Browser, address: string) {
  const page = await browser.newPage(LAPTOP);
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.addInitScript(MARK_READY);
  await firstRenderMs(page, address);
  await markedMs(page, "ready");
  await apply(page, "first");
  const starting = await measureFrameRate(page, MOVING_SECONDS);
  await page
    .locator(".pod[data-state=ready]")
    .nth(PODS - 1)
    .waitFor();
  await apply(page, "second");
  const replaced = await measureFrameRate(page, MOVING_SECONDS);
  await page.close();
  return {
    starting,
    replaced,
    framesPerSecond: round(Math.min(starting.framesPerSecond, replaced.framesPerSecond), 1),
  };
}

/** Creates the pods, or replaces them by those of another version. */
async function apply(page: Page, version: string): Promise<void> {
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: {
      replicas: PODS,
      selector: { matchLabels: { app: "web" } },
      strategy: { rollingUpdate: { maxSurge: "100%", maxUnavailable: "100%" } },
      template: {
        metadata: { labels: { app: "web", version } },
        spec: { containers: [{ name: "web", image: "nginx" }] },
      },
    },
  };
  const body = JSON.stringify({ text: JSON.stringify(deployment) });
  await page.evaluate(
    `cluster.postMessage({ kind: "request", id: -1, method: "POST", path: "apply", body: ${JSON.stringify(body)} })`,
  );
}
