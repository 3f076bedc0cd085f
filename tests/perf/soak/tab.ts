// Keeps the playground open under constant component failures and pod churn, and fails if its
// memory grows without bound. An hour of cluster time takes about ten minutes.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { buildPlayground } from "@flotilla/testing/programs.ts";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";
import { busyHour } from "./tab/busy-hour.ts";
import { computeGrowth, type Snapshot } from "./tab/flat.ts";
import { openChromium, openFirefox } from "./tab/tabs.ts";

const MINUTE_MS = 60_000;
const POLL_INTERVAL_MS = 250;
/**
 * How many times as fast as real time the cluster's time passes. If it were much faster, the page
 * couldn't keep up with all the changes.
 */
const SPEED = 6;
const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
/** The time in the cluster, in Unix milliseconds. It is the end of the page's slider. */
const TIME = "document.querySelector('.controls input')?.max ?? 0";
/** What the page says about its cluster, and how many pods it shows. */
const STATE =
  "document.querySelector('.headline h1').textContent + ' ' + document.querySelectorAll('.pod').length + ' pods.'";

export default async function soak(argv: string[]): Promise<number> {
  const options = {
    minutes: { type: "string", default: "60" },
    speed: { type: "string", default: String(SPEED) },
    firefox: { type: "boolean", default: false },
  } as const;
  const { values } = parseArgs({ args: argv, options });
  const minutes = Number(values.minutes);

  const dir = mkdtempSync(join(tmpdir(), "flotilla-soak-tab-"));
  buildPlayground(dir);
  const site = await serveDirectory(dir);
  const tab = await (values.firefox ? openFirefox : openChromium)();

  try {
    const startedMs = Date.now();
    await tab.open(
      `${site.address}#scenario=${encodeURIComponent(busyHour(minutes, Number(values.speed)))}`,
    );

    const snapshots: Snapshot[] = [];
    for (let passed = 0; passed < minutes;) {
      const next = Math.floor(passed) + 1;
      while ((passed = (Number(await tab.evaluate(TIME)) - startedMs) / MINUTE_MS) < next) {
        await delay(POLL_INTERVAL_MS);
      }
      const snapshot = { minutes: passed, memory: await tab.memory() };
      snapshots.push(snapshot);
      const sizes = Object.entries(snapshot.memory).map(
        ([what, bytes]) => `${what} ${megabytes(bytes)}`,
      );
      console.log(
        `${snapshot.minutes.toFixed(0)} min: ${sizes.join(", ")}. ${await tab.evaluate(STATE)}`,
      );
    }

    const growths = computeGrowth(snapshots);
    for (const { what, beforeBytes, afterBytes, isFlat } of growths) {
      console.log(
        `${what}: ${megabytes(beforeBytes)}, then ${megabytes(afterBytes)}: ${isFlat ? "flat" : "IT GROWS"}`,
      );
    }
    return growths.every(({ isFlat }) => isFlat) ? 0 : 1;
  } finally {
    await tab.close();
    site.close();
    rmSync(dir, { recursive: true, force: true });
  }
}
