import { existsSync } from "node:fs";
import {
  type Browser,
  type BrowserContextOptions,
  chromium,
  type Page,
  type Request,
} from "playwright-core";

/** Chromium without its UI, which uses less CPU time than the full browser. */
const HEADLESS_SHELL = "/usr/bin/chromium-headless-shell";

/** Launches the host's Chromium in headless mode, with background networking disabled. */
export function launchBrowser(
  executablePath = existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : "/usr/bin/chromium",
): Promise<Browser> {
  return chromium.launch({
    executablePath,
    args: [
      "--no-sandbox",
      "--disable-gpu",
      // Otherwise the headless shell makes texts a little wider or narrower.
      "--font-render-hinting=none",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });
}

const MAX_LOAD_ATTEMPTS = 5;
const NETWORK_CHANGED = "net::ERR_NETWORK_CHANGED";

/**
 * Appends the page's console messages to a list, except those about requests that `loadPage`
 * repeats.
 */
export function collectConsole(page: Page, messages: string[]): void {
  page.on("console", (message) => {
    if (!message.text().includes(NETWORK_CHANGED)) messages.push(message.text());
  });
}

/**
 * Navigates to a blank page. After a failed navigation, Chromium commits its error page only once
 * `goto` has rejected. Playwright then reports the next navigation as interrupted, although it goes on.
 */
async function leavePage(page: Page): Promise<void> {
  try {
    await page.goto("about:blank");
  } catch (error) {
    if (!String(error).includes("chrome-error://")) throw error;
    await page.waitForURL("about:blank");
  }
}

/**
 * Navigates to a URL. Whenever an IP address of the host changes, as it does while other tests
 * create clusters, Chromium aborts all requests that don't have a connection yet, even those to
 * loopback. The page is then loaded again. Other failures are not retried.
 */
export async function loadPage(page: Page, url: string): Promise<void> {
  for (let attempt = 1; attempt <= MAX_LOAD_ATTEMPTS; attempt++) {
    let isInterrupted = false;
    const onFailure = (request: Request) =>
      (isInterrupted ||= request.failure()?.errorText === NETWORK_CHANGED);
    page.on("requestfailed", onFailure);
    try {
      await page.goto(url);
    } catch (error) {
      if (!isInterrupted) throw error;
    } finally {
      page.off("requestfailed", onFailure);
    }
    if (!isInterrupted) return;
    await leavePage(page); // navigating to the same URL with a fragment would load nothing
  }
  throw new Error(
    `the host's network changed during each of ${MAX_LOAD_ATTEMPTS} attempts to load ${url}`,
  );
}

/**
 * A pool of browser pages for sequential or concurrent tests. A reused page takes a third of the
 * CPU time of a new one, because its process is already running and has compiled the same scripts.
 */
export class Pages {
  private readonly idle: Page[] = [];
  private readonly browser: Browser;
  private readonly options: BrowserContextOptions;
  private readonly prepare: (page: Page) => Promise<unknown>;

  /** @param prepare is called once for each new page */
  constructor(
    browser: Browser,
    options: BrowserContextOptions,
    prepare: (page: Page) => Promise<unknown> = async () => {},
  ) {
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
