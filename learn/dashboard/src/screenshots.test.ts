// Compares each view with its screenshot in learn/dashboard/screenshots, and checks its
// accessibility. UPDATE_TESTDATA=1 rewrites the screenshots; review them afterwards.
// Requires: chromium
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { accessibilityViolations } from "@flotilla/testing/accessibility.ts";
import { launchBrowser, loadPage, Pages } from "@flotilla/testing/browser.ts";
import { builtDashboard } from "@flotilla/testing/programs.ts";
import type { Browser, Page } from "playwright-core";
import { serveFake } from "./testing/fake-server.ts";
import { checkScreenshot } from "./testing/screenshots/check.ts";
import { useBundledFonts } from "./testing/screenshots/fonts.ts";
import { SCENES, type Scene } from "./testing/screenshots/scenes.ts";

const DIR = builtDashboard();
const START = Date.UTC(2026, 0, 2, 3, 4, 5);
const SIZE = { controlPlanes: 3, workers: 3, podsPerWorker: 4 };
const SCREEN = { width: 1200, height: 750 };
const PHONE = { width: 390, height: 844 };
/** Browser steps can be slow on a loaded host. */
const TIMEOUT_MS = 180_000;
/**
 * Toasts disappear after 15 seconds, which on a loaded host can be before a view's second
 * screenshot. So timers at least this long never fire.
 */
const ENDLESS_MS = 10_000;

let browser: Browser;
let pages: Pages;
before(async () => {
  browser = await launchBrowser();
  const settings = { locale: "en-US", timezoneId: "UTC", reducedMotion: "reduce" } as const;
  pages = new Pages(browser, settings, async (page) => {
    page.setDefaultTimeout(TIMEOUT_MS);
    await useBundledFonts(page);
  });
});
after(() => browser?.close());

describe("each view matches its screenshot and has no accessibility violations", {
  concurrency: 2,
}, () => {
  for (const scene of SCENES) test(scene.name, () => pages.lend((page) => checkScene(page, scene)));
});

async function checkScene(
  page: Page,
  { name, size = SIZE, isMain, prepare, show }: Scene,
): Promise<void> {
  const server = await serveFake(DIR, size, 0, START);
  try {
    server.pass(20_000);
    server.cluster.act({ action: "kill", target: "etcd-leader" });
    server.pass(15_000);
    prepare?.(server);

    await page.setViewportSize(SCREEN);
    await page.emulateMedia({ colorScheme: "light" });
    await page.clock.setFixedTime(server.now());
    await loadPage(page, server.url);
    await dropLongTimers(page);
    await page.locator(".node").first().waitFor();
    await show?.(page, server);

    const findViolations = async (rules?: string[]): Promise<string[]> =>
      process.env["UPDATE_TESTDATA"] ? [] : accessibilityViolations(page, rules);
    const check = (variant: string) =>
      checkScreenshot(`${name}-${variant}`, () => page.screenshot());

    await check("light");
    const violations = await findViolations();

    await page.emulateMedia({ colorScheme: "dark" });
    await check("dark");
    violations.push(...(await findViolations(["color-contrast"])));

    if (isMain) await checkMain(page, check);
    assert.deepEqual(violations, []);
  } finally {
    server.close();
  }
}

/**
 * This must come after the page has loaded, because Playwright's clock replaces `setTimeout` while
 * it loads.
 */
function dropLongTimers(page: Page): Promise<void> {
  return page.evaluate((endlessMs) => {
    const { setTimeout } = globalThis;
    const shortOnly = (run: () => void, ms = 0, ...more: []) =>
      ms < endlessMs ? setTimeout(run, ms, ...more) : 0;
    globalThis.setTimeout = shortOnly as typeof setTimeout;
  }, ENDLESS_MS);
}

async function checkMain(page: Page, check: (variant: string) => Promise<void>): Promise<void> {
  await page.emulateMedia({ colorScheme: "light" });
  await page.getByRole("combobox", { name: "Language" }).selectOption("es");
  await check("spanish");
  await page.setViewportSize(PHONE);
  await check("phone");
}
