import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { StatusReply } from "@flotilla/rpc/control";
import { eventually } from "@flotilla/testing";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import type { Page } from "playwright-core";
import type { TestCluster } from "../../../support/cluster.ts";

/** Preparing a lab removes what was left of the one before. */
const PREPARED_MS = 300_000;

/** What these tests need from a cluster: its CLI, and a directory for files. */
export type DashboardCluster = Pick<TestCluster, "flotilla" | "tryFlotilla" | "home">;

/** Opens the dashboard in a real browser, and fails if anything is logged to the console. */
async function visit(cluster: DashboardCluster, run: (page: Page) => Promise<void>): Promise<void> {
  const browser = await launchBrowser();
  try {
    // Animations would use more CPU than the cluster.
    const page = await browser.newPage({ locale: "en-US", reducedMotion: "reduce" });
    page.setDefaultTimeout(PREPARED_MS);
    const consoleMessages: string[] = [];
    page.on("console", (message) => consoleMessages.push(message.text()));
    page.on("pageerror", (error) => consoleMessages.push(String(error)));
    await page.goto((await cluster.flotilla(["open", "--print"])).trim());
    await run(page);
    assert.deepEqual(consoleMessages, []);
  } finally {
    await browser.close();
  }
}
const readText = async (page: Page, what: string) =>
  (await page.locator(what).first().textContent()) ?? "";
const shows = (page: Page, what: string, text: RegExp, limitMs?: number) =>
  eventually(
    `${what} shows ${text}`,
    async () => assert.match(await readText(page, what), text) ?? true,
    limitMs,
  );
const LEADS = /^etcd leader: (cp\d)/;

export function dashboardBrowserSuite(cluster: DashboardCluster): void {
  killLeaderFromDashboard(cluster);
  labInDashboard(cluster);
}

/** A new user's first steps: find the etcd leader, kill it with a click, and read the summary. */
export function killLeaderFromDashboard(cluster: DashboardCluster): void {
  test("a click in the dashboard kills the etcd leader, and the dashboard reports the failover", () =>
    visit(cluster, async (page) => {
      await shows(page, "h1", LEADS);
      const answer = page.waitForResponse((response) => response.url().endsWith("/act"));
      await page.getByRole("button", { name: "Kill the etcd leader" }).click();
      assert.match(await (await answer).text(), /killed etcd-cp\d/);
      const summary = /^etcd on cp\d was killed\. cp\d was (re)?elected after /;
      await shows(page, ".summary", summary);
      await shows(page, ".story select", /cp\d won term \d+/);
      await shows(page, ".explanation", /^Step 1 of/);
      // On a busy host, etcd may hold further elections. The dashboard and the CLI eventually
      // agree.
      await eventually("the page names the leader that the command names", async () => {
        const { components } = JSON.parse(
          await cluster.flotilla(["status", "-o", "json"]),
        ) as StatusReply;
        const leader = components.find(({ name, leader }) => leader && name.startsWith("etcd"));
        return (
          leader !== undefined &&
          (await readText(page, "h1")).startsWith(`etcd leader: ${leader.node}.`)
        );
      });

      const saved = page.waitForEvent("download");
      await page.getByRole("link", { name: "Save as a file" }).click();
      const file = join(cluster.home, "saved.html");
      await (await saved).saveAs(file);
      await page.goto(`file://${file}`);
      await shows(page, ".summary", summary);
    }));
}

export function labInDashboard(cluster: DashboardCluster): void {
  test("a lab is completed in the dashboard and its terminal, and shares its state with the CLI", () =>
    visit(cluster, async (page) => {
      const typeCommand = async (output: RegExp) => {
        await page.locator(".current-step").getByRole("button", { name: "Type it" }).click();
        await shows(page, ".xterm-rows", /flotilla \w/);
        await page.keyboard.press("Enter");
        await shows(page, ".xterm-rows", output);
      };
      const answer = async (answers: Record<string, string>) => {
        for (const [question, value] of Object.entries(answers)) {
          await page.getByLabel(question).fill(value);
        }
        await page.getByRole("button", { name: "Answer" }).click();
      };
      await page.getByRole("button", { name: "Labs", exact: true }).click();
      await page.getByRole("button", { name: "Start: etcd leader election" }).click();
      assert.match(
        await readText(page, "[role=status][data-ok]"),
        /flotilla lab start leader-election/,
      ); // or why it didn't start
      await shows(page, ".current-step", /^Step 1 of 4: Find the leader/, PREPARED_MS);
      // The last line, since the terminal is only a few rows high.
      await typeCommand(/container-runtime@worker\d/);
      await shows(page, "h1", LEADS); // on a busy host, an etcd election may be in progress
      const leader = LEADS.exec(await readText(page, "h1"))![1]!;
      await answer({ "On which node is the leader?": leader });
      await shows(page, ".current-step", /^Step 2 of 4/);
      await answer({ "Which node will lead next?": leader, "For how many seconds": "99" });
      await shows(page, ".current-step", /^Step 3 of 4/);
      // The lab measures the gap between two writes, so it ignores an election that comes before
      // its first one.
      const configMaps = () =>
        cluster.flotilla(["etcdctl", "get", "/registry/configmaps/", "--prefix", "--keys-only"]);
      await eventually("the lab is writing", async () => /\/lab-writes$/m.test(await configMaps()));
      await typeCommand(/killed/);
      await shows(page, ".current-step", /^Step 4 of 4/);
      const shown = await page.locator(".done[open]").last().textContent();
      assert.match(shown!, /You predicted 99In your run it was [.\d]+ different/);
      assert.match(shown!, new RegExp(`The leader was ${leader}, and now it is cp\\d`));

      const state = JSON.parse((await cluster.tryFlotilla(["lab", "status", "-o", "json"])).stdout);
      assert.deepEqual([state.lab, state.step], ["leader-election", "return"]);
      assert.match(
        await cluster.flotilla(["lab", "answer", "now=follower", "--language", "en"]),
        /noted/,
      );
      await shows(page, ".lab", /You completed this lab/);
      await cluster.flotilla(["lab", "stop"]);
      await page.getByRole("button", { name: "Start: etcd leader election" }).waitFor();
    }));
}
