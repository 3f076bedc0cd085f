// Browser measurements: time to first render and frame rate.
import type { Page } from "playwright-core";
import { median, percentile, round } from "./measure.ts";

/** An init script that sets a performance mark when the nodes are first rendered. */
const MARK_FIRST_RENDER = `
  const poll = () => requestAnimationFrame(() => (document.querySelector(".node") ? performance.mark("drawn") : poll()));
  poll();`;

/**
 * Returns when a mark was set, as soon as it is. A page's own policy may forbid Playwright's
 * waitForFunction.
 */
const markedAt = (name: string) => `new Promise((resolve) => {
  const poll = () => {
    const [mark] = performance.getEntriesByName(${JSON.stringify(name)});
    if (mark) resolve(mark.startTime);
    else setTimeout(poll, 10);
  };
  poll();
})`;

/** Returns the intervals between animation frames. */
const measureFrames = (seconds: number) => `new Promise((resolve) => {
  const frames = [];
  const begin = performance.now();
  let last = begin;
  const next = () => {
    const now = performance.now();
    frames.push(now - last);
    last = now;
    if (now - begin < ${seconds * 1000}) requestAnimationFrame(next);
    else resolve(frames);
  };
  requestAnimationFrame(next);
})`;

/** Resolves to the time from the request for the page until a mark was set in it. */
export const markedMs = (page: Page, name: string): Promise<number> =>
  page.evaluate(markedAt(name));

/** Opens a page. Returns the time from navigation until the nodes are rendered. */
export async function firstRenderMs(page: Page, url: string): Promise<number> {
  await page.addInitScript(MARK_FIRST_RENDER);
  await page.goto(url, { waitUntil: "commit" });
  return markedMs(page, "drawn");
}

export async function measureFrameRate(page: Page, seconds: number) {
  const session = await page.context().newCDPSession(page);
  const usedSeconds = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "TaskDuration")!.value;
  };
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const beforeSeconds = await usedSeconds();
  const framesMs = await page.evaluate<number[]>(measureFrames(seconds));
  const afterSeconds = await usedSeconds();
  await session.detach();
  return {
    framesPerSecond: round(framesMs.length / seconds, 1),
    medianMs: round(median(framesMs)),
    p99Ms: round(percentile(framesMs, 0.99)),
    // CPU time of the page itself. Unlike the times above, it is largely independent of other load
    // on the host.
    cpuPercent: round(((afterSeconds - beforeSeconds) / seconds) * 100, 1),
  };
}
