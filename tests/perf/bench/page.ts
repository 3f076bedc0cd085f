// Opens the dashboard with a simulated cluster, and measures the time to first render and the frame
// rate.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import type { Page } from "playwright-core";
import { serveFake } from "../../../learn/dashboard/src/testing/fake-server.ts";
import { median, round } from "./measure.ts";
import { firstRenderMs, measureFrameRate } from "./rendering.ts";

const PAGE_LOADS = 7;
const ROOT = join(import.meta.dirname, "../../..");

/**
 * @param args the number of workers, the number of pods on each, and for how many seconds frames
 *   are measured
 */
export default async function bench([
  workers = "1000",
  pods = "10",
  seconds = "15",
]: string[] = []): Promise<Record<string, unknown>> {
  execFileSync(process.execPath, [join(ROOT, "tools/build/main.ts"), "dashboard"], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const server = await serveFake(join(ROOT, "dist/dashboard"), {
    controlPlanes: 3,
    workers: Number(workers),
    podsPerWorker: Number(pods),
  });
  const browser = await launchBrowser();

  try {
    await delay(1000); // the cluster has its first frames then
    const firstsMs: number[] = [];
    for (let at = 0; at < PAGE_LOADS; at++) {
      const page = await browser.newPage();
      firstsMs.push(await firstRenderMs(page, server.url));
      await page.close();
    }

    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    await firstRenderMs(page, server.url);
    const measure = () => measureFrameRate(page, Number(seconds));
    return {
      firstPaintMs: round(median(firstsMs)),
      live: await measure(),
      dragged: await whileDragging(page, measure),
    };
  } finally {
    await browser.close();
    server.close();
  }
}

/** Drags the timeline back and forth while `work` runs. */
async function whileDragging<T>(page: Page, work: () => Promise<T>): Promise<T> {
  const axis = (await page.locator(".canvas canvas").boundingBox())!;
  let isDone = false;
  await page.mouse.move(axis.x + 300, axis.y + 60);
  await page.mouse.down();
  const result = work().finally(() => (isDone = true));
  for (let at = 0; !isDone; at++) {
    await page.mouse.move(axis.x + 400 + 100 * Math.sin(at / 20), axis.y + 60);
    await delay(16);
  }
  await page.mouse.up();
  return result;
}
