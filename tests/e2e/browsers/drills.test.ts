// Takes drills in the playground as a learner does, in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { accessibilityViolations } from "@flotilla/testing/accessibility.ts";
import { collectConsole, launchBrowser, loadPage } from "@flotilla/testing/browser.ts";
import { buildPlayground } from "@flotilla/testing/programs.ts";
import type { Browser, Page } from "playwright-core";
import { serveDirectory } from "../../../learn/playground/src/testing/serve.ts";

/** On a busy host, each browser step may be slow. */
const TIMEOUT_MS = 180_000;

const dir = mkdtempSync(join(tmpdir(), "flotilla-drills-"));
let site: Awaited<ReturnType<typeof serveDirectory>>;
let browser: Browser;
before(async () => {
  buildPlayground(dir);
  site = await serveDirectory(dir, "/below/");
  browser = await launchBrowser();
});
after(async () => {
  await browser?.close();
  site?.close();
  rmSync(dir, { recursive: true, force: true });
});

/** Opens a link in a new browser profile, and fails if the page reports an error. */
async function visit(query: string, run: (page: Page) => Promise<void>): Promise<void> {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 650 },
    reducedMotion: "reduce",
  });
  const errors: string[] = [];
  collectConsole(page, errors);
  page.on("pageerror", (error) => errors.push(String(error)));
  page.setDefaultTimeout(TIMEOUT_MS);
  try {
    await loadPage(page, site.address + query);
    await run(page);
    assert.deepEqual(errors, []);
  } finally {
    await page.close();
  }
}

const shows = (page: Page, selector: string, text: RegExp) =>
  page.locator(selector, { hasText: text }).waitFor();

async function press(page: Page, name: RegExp): Promise<void> {
  await page.getByRole("button", { name, disabled: false }).focus();
  await page.keyboard.press("Enter");
}

async function type(page: Page, command: string, output: RegExp): Promise<void> {
  await shows(page, ".xterm-rows", /\$\s*$/);
  await page.locator(".xterm").click();
  await page.keyboard.type(`clear; ${command}\n`);
  await shows(page, ".xterm-rows", output);
}

test("a link starts a drill, which survives a reload and is solved with the keyboard", () =>
  visit("?drill&cause=service-selector&seed=7", async (page) => {
    await page.getByLabel("Your name").fill("Ana Ruiz");
    await press(page, /^Start the drill/);
    await shows(page, ".ticket", /Ticket/);
    await shows(page, ".axis", /Locked until the drill ends/);
    await press(page, /^Check my repair/);
    await shows(page, ".check", /Not repaired yet/);
    await press(page, /^Get a hint/);
    await shows(page, ".drill-status", /90 points/);
    assert.deepEqual(await accessibilityViolations(page), []);

    const ticket = await page.locator(".ticket").textContent();
    await page.reload();
    await shows(page, ".drill-status", /90 points/);
    assert.equal(await page.locator(".ticket").textContent(), ticket);
    await shows(page, ".axis", /Locked until the drill ends/);
    await type(page, "flotilla why", /locked/);
    const services = "$(kubectl get services -o jsonpath='{.items[*].metadata.name}')";
    await type(
      page,
      `for name in ${services}; do kubectl set selector service $name app=$name; done`,
      /(selector updated.*){3}/,
    );
    await press(page, /^Check my repair/);

    await page
      .getByRole("checkbox", { name: "A Service's selector matches no pods" })
      .press("Space");
    assert.deepEqual(await accessibilityViolations(page), []);
    await press(page, /^Submit/);
    await shows(page, ".outcome", /^Solved/);
    await shows(page, ".drill-status", /90 points/);
    await shows(page, ".drill .event-list", /patch services\//);
    await page.getByRole("button", { name: "Live", exact: true }).waitFor();
    assert.deepEqual(await accessibilityViolations(page), []);

    const download = page.waitForEvent("download");
    await press(page, /^Save my results/);
    assert.match(
      readFileSync(await (await download).path(), "utf8"),
      /"student": "Ana Ruiz".*drill-started/s,
    );
    await press(page, /^End the drill/);
    await shows(page, ".topics", /Services and networking 1\//);
    await page.waitForURL(site.address);
  }));

test("`flotilla drill` starts an exam in the link's language, and a bad link is explained", () =>
  visit("?drill&topic=nosuch&lang=es", async (page) => {
    await shows(page, ".problem", /nosuch/);
    await type(page, "flotilla drill --exam --seed 3 | head -1", /Examen/);
    await shows(page, ".drill-status", /Examen: 1 de 20/);
    await page.waitForURL(`${site.address}?drill&exam&seed=3`);
    await press(page, /^Rendirme/);
    await press(page, /^Ver una solución/);
    await press(page, /^Ir al simulacro 2 de 20/);
    await shows(page, ".drill-status", /Examen: 2 de 20/);
  }));
