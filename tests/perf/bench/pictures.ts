// What benchmarks measure in a browser: how soon something is there, and how smoothly it moves.
import type { Page } from "playwright-core";
import { median, percentile, round } from "./measure.ts";

/** Runs in the browser before the page does. Marks when the machines are drawn for the first time. */
const MARK_FIRST_PICTURE = `
  const look = () => requestAnimationFrame(() => (document.querySelector(".machine") ? performance.mark("drawn") : look()));
  look();`;

/** Returns when a mark was set, as soon as it is. A page's own policy may forbid Playwright's waitForFunction. */
const markedAt = (name: string) => `new Promise((resolve) => {
  const look = () => {
    const [mark] = performance.getEntriesByName(${JSON.stringify(name)});
    if (mark) resolve(mark.startTime);
    else setTimeout(look, 10);
  };
  look();
})`;

/** Returns the times between the pictures that the browser draws. */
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
export const marked_ms = (page: Page, name: string): Promise<number> => page.evaluate(markedAt(name));

/** Opens a page. Returns the time from the request for it until the machines are drawn. */
export async function firstPicture_ms(page: Page, url: string): Promise<number> {
  await page.addInitScript(MARK_FIRST_PICTURE);
  await page.goto(url, { waitUntil: "commit" });
  return marked_ms(page, "drawn");
}

export async function smoothness(page: Page, seconds: number) {
  const session = await page.context().newCDPSession(page);
  const used_s = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find(({ name }) => name === "TaskDuration")!.value;
  };
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const before_s = await used_s();
  const frames_ms = await page.evaluate<number[]>(measureFrames(seconds));
  const after_s = await used_s();
  await session.detach();
  return {
    frames_per_second: round(frames_ms.length / seconds, 1),
    median_ms: round(median(frames_ms)),
    p99_ms: round(percentile(frames_ms, 0.99)),
    // Processor time of the page itself. Unlike the times above, it hardly depends on what else the machine does.
    cpu_percent: round(((after_s - before_s) / seconds) * 100, 1),
  };
}
