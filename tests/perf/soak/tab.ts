// Keeps a page with a living cluster open, in which parts fail all the time and pods come and go, and watches its memory. Fails if that
// grows for ever. An hour of the cluster takes about ten minutes.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { buildSite } from "@flotilla/testing/programs.ts";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";
import { busyHour } from "./tab/busy-hour.ts";
import { growthOf, type Look } from "./tab/flat.ts";
import { openChromium, openFirefox } from "./tab/tabs.ts";

const MINUTE_MS = 60_000;
const LOOK_MS = 250;
/** How many times as fast as real time the cluster's time passes. If it were much faster, the page couldn't keep up with all the changes. */
const SPEED = 6;
const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
/** The time in the cluster, in Unix milliseconds. It is the end of the page's slider. */
const TIME = "document.querySelector('.controls input')?.max ?? 0";
/** What the page says about its cluster, and how many pods it shows. */
const STATE = "document.querySelector('.headline h1').textContent + ' ' + document.querySelectorAll('.pod').length + ' pods.'";

export default async function soak(argv: string[]): Promise<number> {
  const options = {
    minutes: { type: "string", default: "60" },
    speed: { type: "string", default: String(SPEED) },
    firefox: { type: "boolean", default: false },
  } as const;
  const { values } = parseArgs({ args: argv, options });
  const minutes = Number(values.minutes);
  const folder = mkdtempSync(join(tmpdir(), "flotilla-soak-tab-"));
  buildSite(folder);
  const site = await serveDirectory(folder);
  const tab = await (values.firefox ? openFirefox : openChromium)();
  try {
    const begun_ms = Date.now();
    await tab.open(`${site.address}#scenario=${encodeURIComponent(busyHour(minutes, Number(values.speed)))}`);
    const looks: Look[] = [];
    for (let passed = 0; passed < minutes; ) {
      const next = Math.floor(passed) + 1;
      while ((passed = (Number(await tab.evaluate(TIME)) - begun_ms) / MINUTE_MS) < next) await delay(LOOK_MS);
      const look = { minutes: passed, memory: await tab.memory() };
      looks.push(look);
      const sizes = Object.entries(look.memory).map(([what, bytes]) => `${what} ${megabytes(bytes)}`);
      console.log(`${look.minutes.toFixed(0)} min: ${sizes.join(", ")}. ${await tab.evaluate(STATE)}`);
    }
    const growths = growthOf(looks);
    for (const { what, before_bytes, after_bytes, isFlat } of growths)
      console.log(`${what}: ${megabytes(before_bytes)}, then ${megabytes(after_bytes)}: ${isFlat ? "flat" : "IT GROWS"}`);
    return growths.every(({ isFlat }) => isFlat) ? 0 : 1;
  } finally {
    await tab.close();
    site.close();
    rmSync(folder, { recursive: true, force: true });
  }
}
