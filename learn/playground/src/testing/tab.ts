import { launchBrowser, loadPage } from "@flotilla/testing/browser.ts";
import { type FirefoxTab, launchFirefox } from "@flotilla/testing/firefox.ts";
import type { Page } from "playwright-core";

export type BrowserName = "chromium" | "firefox";

/** A browser tab, in Chromium or Firefox. */
export interface Tab extends Pick<FirefoxTab, "open" | "prepare" | "evaluate" | "close"> {
  another(): Promise<Tab>;
}

/** Starts a browser. */
export async function openTab(browser: BrowserName): Promise<Tab> {
  if (browser === "firefox") return launchFirefox();
  const chromium = await launchBrowser();
  const context = await chromium.newContext();
  const createTab = (page: Page): Tab => ({
    open: async (url) => void (await loadPage(page, url)),
    another: async () => createTab(await context.newPage()),
    prepare: async (script) => void (await context.addInitScript(script)),
    evaluate: async (expression) => String((await page.evaluate(expression)) ?? ""),
    close: () => chromium.close(),
  });
  return createTab(await context.newPage());
}
