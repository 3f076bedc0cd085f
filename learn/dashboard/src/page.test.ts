// Requires: chromium
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import type { Excerpt } from "@flotilla/recording";
import { eventually } from "@flotilla/testing";
import { collectConsole, launchBrowser, loadPage, Pages } from "@flotilla/testing/browser.ts";
import { builtDashboard } from "@flotilla/testing/programs.ts";
import type { Browser, Page } from "playwright-core";
import { FakeCluster } from "./testing/fake-cluster.ts";
import { type FakeServer, serveFake } from "./testing/fake-server.ts";

const DIR = builtDashboard();
const LIMIT_BYTES = 150_000;
/** Browser steps can be slow on a loaded host. */
const TIMEOUT_MS = 180_000;

type Locale = "en-US" | "es-ES";

let browser: Browser;
let pages: Record<Locale, Pages>;
let server: FakeServer;
before(async () => {
  server = await serveFake(DIR, { controlPlanes: 3, workers: 3, podsPerWorker: 4 });
  browser = await launchBrowser();
  const pagesIn = (locale: Locale) => new Pages(browser, { locale, reducedMotion: "reduce" });
  pages = { "en-US": pagesIn("en-US"), "es-ES": pagesIn("es-ES") };
});
after(async () => {
  await browser?.close();
  server?.close();
});

/**
 * Opens the dashboard, and fails on any console output, such as an error or a
 * Content-Security-Policy violation.
 */
function visit(
  locale: Locale,
  run: (page: Page) => Promise<void>,
  viewport = { width: 1100, height: 700 },
  url = server.url,
): Promise<void> {
  return pages[locale].lend(async (page) => {
    const consoleErrors: string[] = [];
    collectConsole(page, consoleErrors);
    page.on("pageerror", (error) => consoleErrors.push(String(error)));
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.setViewportSize(viewport);
    await loadPage(page, url);
    await run(page);
    for (const event of ["console", "pageerror"]) page.removeAllListeners(event);
    assert.deepEqual(consoleErrors, []);
  });
}
const isTitleVisible = () => {
  const { top, bottom } = document.querySelector(".details h2")!.getBoundingClientRect();
  return top >= 0 && bottom <= document.querySelector(".axis")!.getBoundingClientRect().top;
};
const shows = (page: Page, what: string, text: RegExp) =>
  eventually(
    `${what} shows ${text}`,
    async () => text.test((await page.locator(what).first().textContent()) ?? ""),
    TIMEOUT_MS,
  );

test("without the terminal, the bundle is smaller than 150 KB", () => {
  const files = readdirSync(join(DIR, "assets")).filter((name) => name.endsWith(".br"));
  const bytes = files.map((name) => statSync(join(DIR, "assets", name)).size).sort((a, b) => a - b);
  // The largest file is xterm.js, which is loaded when a terminal is opened.
  const page = bytes.slice(0, -1).reduce((sum, size) => sum + size, 0);
  assert.ok(page < LIMIT_BYTES, `${page} bytes`);
});

test("a click kills the etcd leader, and the dashboard shows the new leader, the write outage and the election", () =>
  visit("en-US", async (page) => {
    await shows(page, "h1", /^etcd leader: cp\d/);
    const before = await page.locator("h1").textContent();
    await page.getByRole("button", { name: "Kill the etcd leader" }).click();
    await shows(
      page,
      ".summary",
      /etcd on cp\d was killed\. cp\d was elected after \d+ ms\. Writes were unavailable for \d+ ms\./,
    );
    assert.notEqual(await page.locator("h1").textContent(), before);
    await shows(page, ".toast", /flotilla kill etcd-leader/);
    await shows(page, ".explanation", /^Step 1 of 13 .* cp\d is the leader in term \d/);
    await page.getByRole("button", { name: "Next step" }).click();
    await shows(page, ".explanation", /^Step 2 of 13 .* etcd on cp\d was killed/);
    await page.getByRole("button", { name: "Play", exact: true }).click();
    await page.locator('.raft-member[data-role="pre-candidate"]').waitFor();
  }));

test("the details panel shows status, the object, and buttons that inject and remove faults", () =>
  visit("es-ES", async (page) => {
    await shows(page, "h1", /^Líder de etcd: cp\d/);
    await page.locator('.served a[href="http://web.default.svc.localhost:7080/"]').waitFor();
    await page.locator(".node-name", { hasText: "worker1" }).click();
    await shows(page, ".details h2", /worker1/);
    await page.getByText("YAML", { exact: true }).click();
    await shows(page, ".details pre", /apiVersion: v1/);
    await page.locator(".details .actions button", { hasText: "cp1" }).click();
    await page.getByRole("button", { name: "Particionar", exact: true }).click();
    await page.locator('.link[data-broken="cut"]').waitFor({ state: "attached" });
    await page.getByRole("button", { name: "Restaurar" }).click();
    await page.locator('.link[data-broken="cut"]').waitFor({ state: "detached" });
  }));

test("an object's YAML can be edited, and API server errors are shown", () =>
  visit("en-US", async (page) => {
    await page.getByRole("button", { name: "Objects" }).click();
    await page.getByLabel("Kind").selectOption("apps/v1/deployments");
    await page.locator(".table button", { hasText: "web" }).click();
    const text = page.getByRole("textbox", { name: "YAML of web" });
    const replace = async (replicas: number) =>
      text.fill((await text.inputValue()).replace(/replicas: .*/, `replicas: ${replicas}`));

    await replace(-1);
    await page.keyboard.press("Control+Enter");
    await shows(page, ".problem", /spec\.replicas: Invalid value: -1/);

    // Unapplied edits survive navigation.
    await page.locator(".node-name", { hasText: "worker1" }).click();
    await shows(page, ".details h2", /worker1/);
    await page.getByRole("button", { name: "Objects" }).click();
    assert.match(await text.inputValue(), /replicas: -1/);

    await replace(5);
    server.objects.pause();
    await page.getByRole("button", { name: "Apply", exact: true }).click();
    await shows(page, ".problem", /This object has been modified.*spec\.paused true/);

    await page.getByRole("button", { name: "Merge with my changes" }).click();
    assert.match(await text.inputValue(), /replicas: 5\n {2}paused: true/);
    await page.getByRole("button", { name: "Apply", exact: true }).click();
    await shows(
      page,
      ".toast",
      /deployment\.apps\/web edited.*kubectl edit deployments\.apps web -n default/,
    );
    await page.locator(".problem").waitFor({ state: "detached" });

    await page.locator("input[type=range]").fill(String(Date.now() - 2000));
    await shows(page, ".details", /You are viewing a past state, which is read-only/);
    assert.equal(await text.count(), 0);
  }));

test("a Secret's values are shown only on request", () =>
  visit("en-US", async (page) => {
    await page.getByRole("button", { name: "Objects" }).click();
    await page.getByLabel("Kind").selectOption("v1/secrets");
    await page.locator(".table button", { hasText: "web" }).click();
    const text = page.getByRole("textbox", { name: "YAML of web" });
    assert.match(await text.inputValue(), /password: 5 bytes/);
    assert.equal(await text.isEditable(), false);
    await page.getByRole("button", { name: "Show the values and edit" }).click();
    await eventually(
      "the value is there",
      async () => /aGVsbG8=/.test(await text.inputValue()),
      TIMEOUT_MS,
    );
    assert.equal(await text.isEditable(), true);
  }));

test("objects are created from YAML, and a syntax error is located", () =>
  visit("es-ES", async (page) => {
    await page.getByRole("button", { name: "Objetos" }).click();
    await page.getByRole("button", { name: "Crear desde YAML" }).click();
    const text = page.getByRole("textbox", { name: "Crear desde YAML" });
    await text.pressSequentially("metadata:\nname: a\n kind: ConfigMap");
    assert.equal(await text.inputValue(), "metadata:\n  name: a\n   kind: ConfigMap");
    await page.keyboard.press("Control+Enter");
    await shows(page, ".problem", /at line 1, column 7/);
    assert.equal(await text.evaluate((field: HTMLTextAreaElement) => field.selectionStart), 6);
    await text.fill("kind: ConfigMap\nmetadata:\n  name: a");
    await page.getByRole("button", { name: "Aplicar", exact: true }).click();
    await shows(page, ".toast", /configmap\/a applied/);
  }));

test("an experiment can be started, and its output and verdict are shown", () =>
  visit("en-US", async (page) => {
    await page.getByRole("button", { name: "Experiments" }).click();
    await shows(page, ".details", /There are no reports yet/);

    await page.getByRole("button", { name: "Start: etcd-leader" }).click();
    await shows(page, ".toast", /flotilla chaos run examples\/chaos\/etcd-leader\.yaml/);
    await shows(page, ".run", /killed etcd-cp3.*etcd is led by cp2/s);
    assert.equal(
      await page.getByRole("button", { name: "Start: kubelet-killed" }).isDisabled(),
      true,
    );
    await shows(page, ".live-report p", /A fault is active/);
    assert.equal(
      await page
        .locator(".live-report p")
        .evaluate((element) => getComputedStyle(element).fontWeight),
      "700",
    );

    server.experiments.finish();
    await shows(page, ".run h3", /Last run: etcd-leader passed/);
    await shows(page, ".live-report p", /recovered within/);
    const report = page.getByRole("link", { name: "Open the report" });
    assert.equal(await report.getAttribute("href"), "report?page=etcd-leader-0.html");

    const text = "kind: Experiment\nmetadata:\n  name: mine\n";
    await page
      .getByLabel("Run an experiment file")
      .setInputFiles({ name: "mine.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) });
    await shows(page, ".run h3", /^mine/);

    await page.getByRole("button", { name: "Stop" }).click();
    await shows(page, ".run h3", /Last run: mine aborted/);
    await eventually(
      "both reports are listed",
      async () => (await page.locator(".experiments a").count()) === 2,
      TIMEOUT_MS,
    );
  }));

test("a lab runs in the dashboard, next to the terminal", () =>
  visit("en-US", async (page) => {
    const writes = { ok: 1, failed: 0, gap: 0, silence: 0, answers: {}, rates: {}, seconds: 1 };
    server.labs.see({ etcdLeader: "cp3", term: 2, probe: { writes } });
    await page.getByRole("button", { name: "Labs", exact: true }).click();
    await page.getByRole("button", { name: "Start: etcd leader election" }).click();
    await shows(page, ".current-step h4", /^Step 1 of 4: Find the leader/);
    await shows(page, ".toast", /flotilla lab start/);
    await page.getByRole("button", { name: "Type it" }).click();
    await shows(page, ".xterm-rows", /flotilla status/);

    const leader = page.getByLabel("On which node is the leader?");
    await leader.fill("cp1");
    await page.keyboard.press("Enter");
    await shows(page, ".questions", /That isn't what the cluster shows/);
    await page.getByRole("button", { name: "Give me a hint" }).click();
    await shows(page, ".lab-hint", /Look at the last column/);
    await leader.fill("etcd@cp3");
    await page.getByRole("button", { name: "Answer" }).click();
    await shows(page, ".current-step h4", /^Step 2 of 4: Predict/);
    await page.getByLabel("Which node will lead next?").fill("cp2");
    await page.getByLabel("For how many seconds").fill("1");
    await page.getByRole("button", { name: "Answer" }).click();
    await shows(page, ".current-step h4", /^Step 3 of 4: Kill the leader/);
    // The rest happens in another terminal, and the dashboard picks it up.
    const components = [
      { name: "etcd-cp3", component: "etcd", node: "cp3", state: "running", restarts: 1 },
    ];
    server.labs.see({
      etcdLeader: "cp1",
      term: 3,
      components,
      probe: { writes: { ...writes, gap: 0.42 } },
    });
    await shows(page, ".current-step h4", /^Step 4 of 4: The old leader comes back/);
    const shown = page.locator(".done[open]").last();
    const text = (await shown.textContent())!;
    assert.match(
      text,
      /Which node will lead next\?You predicted cp2In your run it was cp1 different/,
    );
    assert.match(text, /You predicted 1In your run it was 0\.42 right/);
    assert.match(text, /Writes were unavailable for 0\.42 seconds/);
    await page.getByRole("button", { name: "leader", exact: true }).click();
    await shows(page, ".choices", /That isn't what the cluster shows/);
    await page.getByRole("button", { name: "follower", exact: true }).click();
    await shows(page, ".finished", /You completed this lab/);
    await page.getByRole("button", { name: "End the lab" }).click();
    await page.getByRole("button", { name: "Start: etcd leader election" }).waitFor();
  }));

test("a lab started from the CLI is shown in the selected language", () =>
  visit("es-ES", async (page) => {
    await page.getByRole("button", { name: "Prácticas" }).click();
    await page.getByRole("button", { name: "Empezar: Elección de líder en etcd" }).waitFor();
    server.labs.start();
    await shows(page, ".current-step h4", /^Paso 1 de 4: Encuentra al líder/);
    await page.getByLabel("Idioma").selectOption("en");
    await shows(page, ".current-step h4", /^Step 1 of 4: Find the leader/);
    server.labs.stop();
    await page.getByRole("button", { name: "Start: etcd leader election" }).waitFor();
  }));

test("dragging the timeline shows past states and their differences", () =>
  visit("en-US", async (page) => {
    await shows(page, "h1", /etcd leader: cp\d/);
    await page.getByRole("button", { name: "Compare from here" }).click();
    await page.locator(".process-name", { hasText: "scheduler" }).first().waitFor();
    server.cluster.act({ action: "stop", target: "worker3" });
    await page.locator('.node[data-state="stopped"]').waitFor();
    await shows(page, ".compared", /worker3 State: running → stopped/);
    await page.getByRole("button", { name: "Timeline", expanded: false }).click();
    const axis = (await page.locator(".canvas canvas").boundingBox())!;
    await page.mouse.move(axis.x + 200, axis.y + 60);
    await page.mouse.down();
    await page.mouse.move(axis.x + 1000, axis.y + 60, { steps: 4 });
    await page.mouse.up();
    await page.locator('.node[data-state="stopped"]').waitFor({ state: "detached" });
    assert.match(page.url(), /#at=\d{13}/);
    await page.getByRole("button", { name: "Back to live" }).click();
    await page.locator('.node[data-state="stopped"]').waitFor();
    server.cluster.act({ action: "start", target: "worker3" });
  }));

test("logs are shown side by side and follow the timeline", () =>
  visit("en-US", async (page) => {
    await shows(page, "h1", /etcd leader: cp\d/);
    await page.getByRole("button", { name: "Logs", exact: true }).click();
    const logs = page.locator(".logs section");
    await eventually("the etcd logs are there", async () => (await logs.count()) === 3, TIMEOUT_MS);
    await page.getByRole("combobox", { name: "Add a log" }).selectOption("process/worker1/kubelet");
    await shows(page, ".logs section:nth-child(4)", /process\/worker1\/kubelet works/);
    await page.getByRole("button", { name: /^Remove: .*cp2$/ }).click();
    assert.equal(await logs.count(), 3);
    await page.locator("input[type=range]").fill(String(Date.now() - 1000));
    const at = /#at=(\d+)/;
    await eventually("the page shows a past time", async () => at.test(page.url()), TIMEOUT_MS);
    const selectedTime = Number(at.exec(page.url())![1]);
    const last = new RegExp(`second ${Math.floor(selectedTime / 1000)}$`);
    await eventually(
      "no line is newer",
      async () => last.test((await logs.first().locator("li").last().textContent())!),
      TIMEOUT_MS,
    );
  }));

test("a request shows its trace", () =>
  visit("en-US", async (page) => {
    await eventually(
      "a request was traced",
      async () => server.cluster.traces.size > 0,
      TIMEOUT_MS,
    );
    await page.locator(".find input").fill("deployment/web");
    await page.getByRole("button", { name: "workload/default/Deployment/web" }).click();
    await eventually(
      "it has events",
      async () => (await page.locator(".details .event-list button").count()) > 0,
      TIMEOUT_MS,
    );
    await page
      .locator(".details .event-list button", { hasText: "kubectl: patch" })
      .first()
      .click();
    await shows(page, ".trace", /web received cp1\+4 msweb written to etcd/);
  }));

test("the terminal types and prints, under the strict Content-Security-Policy", () =>
  visit("en-US", async (page) => {
    await page.getByRole("button", { name: "Terminal" }).click();
    await shows(page, ".xterm-rows", /\$/);
    const color = await page
      .locator(".xterm-rows span", { hasText: "$" })
      .first()
      .evaluate((element) => getComputedStyle(element).color);
    assert.equal(color, "rgb(20, 160, 90)");
    await page.keyboard.type("kubectl");
    await shows(page, ".xterm-rows", /kubectl/);
  }));

test("when flotillad restarts, the dashboard shows a warning and reconnects", () =>
  visit("en-US", async (page) => {
    await shows(page, "h1", /etcd leader: cp\d/);
    const warning = page.getByText("flotillad is not responding").waitFor();
    server.disconnect();
    await warning;
    await page.locator(".lost").waitFor({ state: "detached" });
  }));

test("a saved file shows the cluster at any point in time, without a server", async () => {
  const start = Date.UTC(2026, 0, 2, 3, 4, 5);
  const end = start + 30_000;
  const cluster = new FakeCluster(start, { controlPlanes: 3, workers: 2, podsPerWorker: 2 });
  const frames = [cluster.step(start)];
  for (let at = start + 200; at <= end; at += 200) {
    if (at === start + 20_000) cluster.act({ action: "kill", target: "etcd-leader" });
    frames.push(cluster.step(at));
  }
  const events = frames.flatMap((frame) => frame.events);
  const excerpt: Excerpt = { from: start, to: end, frames, events, thinned: false, objects: [] };

  const dir = mkdtempSync(join(tmpdir(), "flotilla-file-"));
  const file = join(dir, "saved.html");
  const recording = gzipSync(JSON.stringify(excerpt)).toString("base64");
  writeFileSync(
    file,
    readFileSync(join(DIR, "recorded.html"), "utf8").replace("RECORDING", recording),
  );

  const checkPage = async (page: Page) => {
    await shows(page, "h1", /^etcd leader: cp[13]/);
    await shows(page, ".summary", /etcd on cp2 was killed/);
    await page.getByRole("button", { name: "Previous event" }).click();
    await page.locator("input[type=range]").fill(String(start + 10_000));
    await shows(page, "h1", /^etcd leader: cp2/);
    assert.deepEqual(await page.getByRole("button", { name: /Kill|Terminal/ }).count(), 0);

    await page.getByRole("button", { name: "Labs" }).click();
    await shows(page, ".details", /This is a saved file, and labs need a running cluster/);
    await page.getByRole("button", { name: "Jump to end" }).click();
    await shows(page, "h1", /^etcd leader: cp[13]/);
  };

  try {
    await visit("en-US", checkPage, undefined, pathToFileURL(file).href);
  } finally {
    rmSync(dir, { recursive: true });
  }
});

test("on a phone, nothing is wider than the screen", () =>
  visit(
    "en-US",
    async (page) => {
      await shows(page, "h1", /etcd leader: cp\d/);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
      // The panel is below the nodes, so it is scrolled into view.
      await page.locator(".node-name", { hasText: "worker1" }).click();
      await eventually(
        "the title of the details is visible",
        () => page.evaluate(isTitleVisible),
        TIMEOUT_MS,
      );
    },
    { width: 390, height: 844 },
  ));
