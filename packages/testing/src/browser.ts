import { existsSync } from "node:fs";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";

/** Chromium without its UI, which uses less CPU time than the full browser. */
const HEADLESS_SHELL = "/usr/bin/chromium-headless-shell";

/** Launches the host's Chromium in headless mode, with background networking disabled. */
export function launchBrowser(executablePath = existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : "/usr/bin/chromium"): Promise<Browser> {
  return chromium.launch({
    executablePath,
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--font-render-hinting=none", // otherwise the headless shell makes texts a little wider or narrower
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });
}

/**
 * A pool of browser pages for sequential or concurrent tests. A reused page takes a third of the CPU time of a new one, because its process
 * is already running and has compiled the same scripts.
 */
export class Pages {
  private readonly idle: Page[] = [];
  private readonly browser: Browser;
  private readonly options: BrowserContextOptions;
  private readonly prepare: (page: Page) => Promise<unknown>;

  /** @param prepare is called once for each new page */
  constructor(browser: Browser, options: BrowserContextOptions, prepare: (page: Page) => Promise<unknown> = async () => {}) {
    this.browser = browser;
    this.options = options;
    this.prepare = prepare;
  }

  /** Runs a test with an empty page. Nothing is left of what earlier tests have stored in it. */
  async lend(test: (page: Page) => Promise<void>): Promise<void> {
    let page = this.idle.pop();
    if (!page) {
      page = await this.browser.newPage(this.options);
      await this.prepare(page);
    }
    try {
      await test(page);
      await page.evaluate(() => {
        localStorage.clear();
        sessionStorage.clear();
      });
      await page.goto("about:blank");
    } catch (error) {
      await page.close();
      throw error;
    }
    this.idle.push(page);
  }
}
