import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import pixelmatch from "pixelmatch";
import { PNG } from "pngjs";
import { LIMIT, measureDifference } from "./compare.ts";
import { writeSmall } from "./small-png.ts";

const WORKSPACE = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))));
const ROOT = dirname(dirname(WORKSPACE));
/** The golden screenshots. */
const DIR = join(WORKSPACE, "screenshots");
/** Mismatching screenshots are written here. */
const MISMATCH_DIR = join(ROOT, "dist/screenshots");
const UPDATE_COMMAND = "UPDATE_TESTDATA=1 node --test learn/dashboard/src/screenshots.test.ts";
const WAIT_MS = 180_000;
const POLL_INTERVAL_MS = 100;

/**
 * Compares the page with the golden screenshot of this name. With UPDATE_TESTDATA=1, writes it
 * instead.
 * @param take takes a screenshot of the page, which may still be loading
 */
export async function checkScreenshot(name: string, take: () => Promise<Buffer>): Promise<void> {
  const file = join(DIR, `${name}.png`);
  if (process.env["UPDATE_TESTDATA"]) {
    mkdirSync(DIR, { recursive: true });
    return writeFileSync(file, writeSmall(await stableScreenshot(take)));
  }

  const expected = PNG.sync.read(readFileSync(file));
  const actualFile = join(MISMATCH_DIR, `${name}.png`);
  const difference = join(MISMATCH_DIR, `${name}-difference.png`);

  const deadlineMs = performance.now() + WAIT_MS;
  let taken: Buffer;
  let differs: number;
  do {
    taken = await take();
    differs = measureDifference(expected, PNG.sync.read(taken));
    if (differs <= LIMIT) {
      for (const old of [actualFile, difference]) rmSync(old, { force: true });
      return;
    }
    await delay(POLL_INTERVAL_MS); // leave CPU time for the page to finish
  } while (performance.now() < deadlineMs);

  mkdirSync(MISMATCH_DIR, { recursive: true });
  writeFileSync(actualFile, taken);
  writeFileSync(difference, differenceBetween(expected, PNG.sync.read(taken)));
  const [was, is] = [file, actualFile].map((path) => relative(ROOT, path));
  throw new Error(
    `the page no longer looks as in ${was} but as in ${is} (${differs}). If it should, run ${UPDATE_COMMAND}`,
  );
}

/**
 * The time between two screenshots that must be identical. The timeline is redrawn once a second.
 */
const STABLE_INTERVAL_MS = 1200;

/** Repeats until two consecutive screenshots are identical. */
async function stableScreenshot(take: () => Promise<Buffer>): Promise<PNG> {
  let last = await take();
  for (;;) {
    await delay(STABLE_INTERVAL_MS);
    const next = await take();
    if (next.equals(last)) return PNG.sync.read(next);
    last = next;
  }
}

function differenceBetween(a: PNG, b: PNG): Buffer {
  if (a.width !== b.width || a.height !== b.height) return PNG.sync.write(b);
  const { width, height } = a;
  const image = new PNG({ width, height });
  pixelmatch(a.data, b.data, image.data, width, height);
  return PNG.sync.write(image);
}
