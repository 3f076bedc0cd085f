// Accessibility tests: keyboard navigation, phone screens, and a cluster with no history yet.
// Requires: chromium
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { launchBrowser, loadPage, Pages } from "@flotilla/testing/browser.ts";
import { builtDashboard } from "@flotilla/testing/programs.ts";
import type { Browser, Page } from "playwright-core";
import { type FakeServer, serveFake } from "./testing/fake-server.ts";

const DIR = builtDashboard();
/** Browser steps can be slow on a loaded host. */
const TIMEOUT_MS = 180_000;

let browser: Browser;
let pages: Pages;
let server: FakeServer;
before(async () => {
  server = await serveFake(DIR, { controlPlanes: 3, workers: 3, podsPerWorker: 4 });
  browser = await launchBrowser();
  pages = new Pages(browser, { locale: "en-US", reducedMotion: "reduce" });
});
after(async () => {
  await browser?.close();
  server?.close();
});

const visit = (run: (page: Page) => Promise<void>, viewport = { width: 1100, height: 700 }) =>
  pages.lend(async (page) => {
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.setViewportSize(viewport);
    await loadPage(page, server.url);
    await page.locator(".node").first().waitFor();
    await run(page);
  });

test("the keyboard opens a component's details, moves focus there, and returns", () =>
  visit(async (page) => {
    const focused = () => page.evaluate(() => document.activeElement?.textContent ?? "");
    await page.locator(".node-name", { hasText: "worker2" }).focus();
    await page.keyboard.press("Enter");
    await eventually(
      "the details have the focus",
      async () => (await focused()).trim() === "worker2",
      TIMEOUT_MS,
    );
    await page.keyboard.press("Tab");
    await page.keyboard.press("Tab");
    assert.equal(await focused(), "Kill");
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Enter");
    await page.locator(".details dl").waitFor({ state: "detached" });
    assert.equal(await page.evaluate(() => document.activeElement?.className), "node-name");
  }));

test("links between nodes are selectable by keyboard, and the cluster explanation still works", () =>
  visit(async (page) => {
    const link = page.locator(".link").first();
    await link.focus();
    await page.keyboard.press("Enter");
    await page.locator(".details h2", { hasText: /cp1.*cp2/ }).waitFor();
    assert.equal(await link.getAttribute("aria-pressed"), "true");
    await page.getByRole("button", { name: "Partition", exact: true }).waitFor();
    await page.locator("summary", { hasText: "What is wrong?" }).waitFor();
  }));

test("the time slider starts at its right end, even before there is a history", () =>
  visit(async (page) => {
    const position = await page.locator("input[type=range]").evaluate((input: HTMLInputElement) => {
      return (Number(input.value) - Number(input.min)) / (Number(input.max) - Number(input.min));
    });
    assert.ok(position > 0.95, String(position));
  }));

test("on a phone, the timeline is collapsed until the user goes back in time", () =>
  visit(
    async (page) => {
      const height = () =>
        page.locator(".axis").evaluate((axis) => axis.getBoundingClientRect().height);
      assert.ok((await height()) < 60, String(await height()));
      await page.locator("input[type=range]").fill(String(server.now() - 5000));
      await page.locator(".canvas canvas").waitFor();
      assert.ok((await height()) > 100, String(await height()));
    },
    { width: 390, height: 844 },
  ));

test("in a lab at 1280x650, the nodes and the terminal are both fully visible, and the panes can be resized", () =>
  visit(
    async (page) => {
      const box = (selector: string) =>
        page.locator(selector).evaluate((element) => {
          const { bottom, width, height } = element.getBoundingClientRect();
          return {
            bottom: Math.round(bottom),
            width: Math.round(width),
            height: Math.round(height),
          };
        });
      await page.getByRole("button", { name: "Labs", exact: true }).click();
      server.labs.start();
      await page.getByRole("button", { name: "Type it" }).first().click();
      await page.locator(".xterm-rows", { hasText: "$" }).waitFor();
      const before = { terminal: await box(".terminals"), side: await box(".side") };
      assert.ok(
        before.terminal.height >= 200 && before.terminal.bottom <= 650,
        JSON.stringify(before),
      );
      assert.ok((await box("[data-node=cp1] .processes")).bottom <= (await box("main")).bottom);

      await page.getByRole("separator", { name: "Height of the terminal" }).press("ArrowUp");
      await eventually(
        "the terminal is higher",
        async () => (await box(".terminals")).height > before.terminal.height,
        TIMEOUT_MS,
      );
      await page.mouse.move(1280 - before.side.width, 200);
      await page.mouse.down();
      await page.mouse.move(640, 200);
      await page.mouse.up();
      await eventually(
        "the panel takes half of the window",
        async () => (await box(".side")).width === 640,
        TIMEOUT_MS,
      );
      server.labs.stop();
    },
    { width: 1280, height: 650 },
  ));
