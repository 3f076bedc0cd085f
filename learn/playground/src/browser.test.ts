// Opens the playground as a user does: from a static file server, under a path prefix, in a real
// browser.
// Requires: chromium
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { eventually } from "@flotilla/testing";
import { accessibilityViolations } from "@flotilla/testing/accessibility.ts";
import { collectConsole, launchBrowser, loadPage } from "@flotilla/testing/browser.ts";
import { buildPlayground } from "@flotilla/testing/programs.ts";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { DEPLOYMENT } from "./testing/deployment.ts";
import { serveDirectory } from "./testing/serve.ts";

const ROOT = join(import.meta.dirname, "../../..");
/**
 * For the compressed scripts that the first view needs, for those that the page loads on demand
 * (the terminal, the editor and the drills panel), and for those that the cluster does (the drill
 * runner and the descriptions of API fields).
 */
const LIMIT_BYTES = { atStart: 950_000, onDemand: 220_000, clusterOnDemand: 65_000 };
/** On a busy host, each browser step may be slow. */
const TIMEOUT_MS = 180_000;

const REQUEST_PEM = `-----BEGIN CERTIFICATE REQUEST-----
MIGNMEECAQAwDjEMMAoGA1UEAwwDYWRhMCowBQYDK2VwAyEAdvZvcUH/HyI8CPOC
gL/w7e01wmSi7sBXNty8Z3U9GYqgADAFBgMrZXADQQCPkzUKNrnYOUGc4k6jvLhf
QiShWmhfIXvKxAM4bggp7YMyxMwxB1YeH+JZwjeVJRh7MoXEvwDH2Yt0wF2W9GgF
-----END CERTIFICATE REQUEST-----`;
const SIGNING_REQUEST = {
  apiVersion: "certificates.k8s.io/v1",
  kind: "CertificateSigningRequest",
  metadata: { name: "ada" },
  spec: { request: btoa(REQUEST_PEM), signerName: "example.com/users", usages: ["client auth"] },
};

const dir = mkdtempSync(join(tmpdir(), "flotilla-site-"));
let playground: Awaited<ReturnType<typeof serveDirectory>>;
let browser: Browser;
before(async () => {
  buildPlayground(dir);
  playground = await serveDirectory(dir, "/below/");
  browser = await launchBrowser();
});
after(async () => {
  await browser?.close();
  playground?.close();
  rmSync(dir, { recursive: true, force: true });
});

/**
 * Simulates a browser without service workers. Caching the playground costs a third as much CPU
 * time as starting the cluster.
 */
const NO_SERVICE_WORKER =
  'Object.defineProperty(Navigator.prototype, "serviceWorker", { value: undefined })';

/**
 * Opens the playground in a new window. The test must account for every error that the page
 * reports.
 * @param options with `serviceWorkers: "allow"`, the browser caches the playground for offline use
 */
async function open(
  path = "",
  options: BrowserContextOptions = {},
): Promise<{ page: Page; errors: string[] }> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    reducedMotion: "reduce",
    ...options,
  });
  if (options.serviceWorkers !== "allow") await context.addInitScript(NO_SERVICE_WORKER);
  const page = await context.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  const errors: string[] = [];
  collectConsole(page, errors);
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on(
    "request",
    (request) =>
      /^(blob|data):/.test(request.url()) ||
      request.url().startsWith(playground.address) ||
      errors.push(request.url()),
  );
  await loadPage(page, playground.address + path);
  return { page, errors };
}

const shows = (page: Page, what: string, text: RegExp) =>
  eventually(
    `${what} shows ${text}`,
    async () => text.test((await page.locator(what).first().textContent()) ?? ""),
    TIMEOUT_MS,
  );

/** Returns the etcd leader. In a busy browser, the election may take a moment. */
async function leaderOn(page: Page): Promise<string> {
  const named = await eventually(
    "the headline names a leader",
    async () =>
      /^(?:etcd leader|Líder de etcd): (cp\d)/.exec(
        (await page.locator(".headline h1").textContent()) ?? "",
      ),
    TIMEOUT_MS,
  );
  return named[1]!;
}

test("the playground's scripts stay within their size limits", () => {
  const sizes = { atStart: 0, onDemand: 0, clusterOnDemand: 0 };
  for (const name of readdirSync(join(dir, "assets")).filter((each) => each.endsWith(".js.br"))) {
    // Chunks are the code that an entry point shares with what it loads later.
    const group = /^(cluster-)?(main|chunk)-/.test(name)
      ? "atStart"
      : name.startsWith("cluster-")
        ? "clusterOnDemand"
        : "onDemand";
    sizes[group] += statSync(join(dir, "assets", name)).size;
  }
  for (const group of ["atStart", "onDemand", "clusterOnDemand"] as const) {
    assert.ok(sizes[group] > 0 && sizes[group] < LIMIT_BYTES[group], JSON.stringify(sizes));
  }
});

/**
 * Uses the commands that need the page: the editor, jq, and the preview, whose page must not be
 * able to run a script.
 */
async function useTerminalWindows(page: Page): Promise<void> {
  await page.keyboard.type(
    "clear; vi index.html; kubectl get cs -o json | jq -c '{checked: (.items | length)}'\n",
  );
  await page.getByRole("textbox", { name: "/root/index.html" }).waitFor();
  await page.keyboard.insertText(
    `<h1>Edited</h1><script>parent.hacked = 1</script><a href="/other">Other</a>`,
  );
  await page.keyboard.press("Control+s");
  await shows(page, ".xterm-rows", /{"checked":5}/);
  const pod = "$(kubectl get pods -l app=hello -o jsonpath='{.items[0].metadata.name}')";
  await page.keyboard.type(
    `P=${pod}; kubectl cp index.html $P:/usr/share/nginx/html; kubectl port-forward $P 8080:80 & sleep 2; open localhost:8080\n`,
  );
  const preview = page.frameLocator(".window-preview iframe");
  await preview.getByRole("heading", { name: "Edited" }).waitFor();
  await preview.getByRole("link", { name: "Other" }).click();
  await preview.getByRole("heading", { name: "404 Not Found" }).waitFor();
  assert.equal(await page.evaluate("window.hacked"), undefined);
}

test("a cluster starts in the tab, gets a new leader after a click, and runs pods", async () => {
  const { page, errors } = await open();
  await shows(page, ".headline", /3\/3 members healthy/);

  const leader = await leaderOn(page);
  await page.getByRole("button", { name: "Kill the etcd leader" }).click();
  await eventually(
    "another member leads",
    async () => {
      const [now] =
        /(?<=etcd leader: )cp\d/.exec((await page.locator(".headline").textContent()) ?? "") ?? [];
      return now !== undefined && now !== leader;
    },
    TIMEOUT_MS,
  );
  await shows(page, ".explanation", new RegExp(`^Step 1 of .* ${leader} is the leader in term`));

  await page.getByRole("button", { name: "Nodes", exact: true }).click();
  await page.getByRole("button", { name: "Objects" }).click();
  await page.getByRole("button", { name: "New from YAML" }).click();
  await page.getByRole("textbox", { name: "New from YAML" }).fill(DEPLOYMENT);
  await page.getByRole("button", { name: "Apply", exact: true }).click();
  await eventually(
    "three pods run",
    async () => (await page.locator(".pod[data-state=ready]").count()) === 3,
    TIMEOUT_MS,
  );

  await page.getByRole("button", { name: "Terminal" }).click();
  await shows(page, ".xterm-rows", /\$ /);
  await page.keyboard.type("kubectl get pods\n");
  await shows(page, ".xterm-rows", /web-\w+-\w+ +1\/1 +Running/);

  await page.getByRole("button", { name: "Workloads" }).click();
  await page.locator(".xterm").click();
  await page.keyboard.type(
    "kubectl create deployment hello --image=nginx; kubectl expose deployment hello --port=80\n",
  );
  await shows(
    page,
    ".app:has(.follow)",
    /hello 1\/1 ready.*ReplicaSet hello-\w+ 1\/1 ready.*Running.*Service.*1 endpoint/,
  );

  await page.keyboard.type(
    "kubectl run client --image=busybox -- sh -c 'while true; do wget -qO- hello; sleep 1; done'\n",
  );
  await shows(page, ".endpoint[data-traffic=true]", /conn\/s/);
  // Whether a row begins open depends on how many there are when it appears.
  const closed = page.locator(".workloads details:not([open]) > summary", { hasText: /^hello/ });
  if (await closed.isVisible()) await closed.click();
  await page.getByRole("button", { name: "Follow the last change: hello" }).click();
  await shows(
    page,
    ".lanes",
    /^receivedwritten to etcdReplicaSet createdpod createdscheduled.*container startedready/,
  );

  await page.locator(".xterm").click();
  // A real API server checks this kind with Node's cryptography, which a browser doesn't have.
  await page.keyboard.type(`echo '${JSON.stringify(SIGNING_REQUEST)}' | kubectl create -f -\n`);
  await shows(page, ".xterm-rows", /certificatesigningrequest\S+\/ada created/);
  await useTerminalWindows(page);

  assert.deepEqual(errors, []);
  await page.context().close();
});

test("the guided tour shows a newcomer why etcd needs a quorum", async () => {
  const { page, errors } = await open();
  const guide = page.getByRole("region", { name: "Why does etcd need a quorum?" });
  const step = async (button: string | RegExp, shown: RegExp) => {
    await guide.getByRole("button", { name: button }).click();
    await guide.getByText(shown).waitFor();
  };
  const next = () => guide.getByRole("button", { name: "Next" }).click();
  await step("Start three web servers", /Three web servers are now running/);
  await next();
  await step(/^Stop cp\d$/, /is the new leader. It won the election with two of three votes/);
  await next();
  await step("No, it stops", /You were right: it stops/);
  await next();
  await step(/^Isolate cp\d$/, /The cluster is now partitioned/);
  await next();
  await step(/^Reconnect cp\d$/, /Any two quorums share at least one member/);
  await eventually(
    "all nodes run",
    async () => (await page.locator(".node[data-state=running]").count()) === 6,
    TIMEOUT_MS,
  );
  assert.deepEqual(errors, []);
  await page.context().close();
});

test("on a phone, everything fits, and a lab is visible together with its terminal", async () => {
  const { page } = await open("", {
    viewport: { width: 390, height: 844 },
    isMobile: true,
    hasTouch: true,
  });
  await shows(page, ".headline", /3\/3 members healthy/);
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390);
  await page.getByRole("button", { name: "Labs" }).tap();
  await page.getByRole("button", { name: /^Start: etcd leader election/ }).tap();
  await shows(page, ".lab", /Step 1 of/);
  await shows(page, ".xterm-rows", /\$ /);
  const [lab, terminal] = await Promise.all(
    [".details", ".terminals"].map((part) => page.locator(part).boundingBox()),
  );
  assert.ok(
    lab!.height > 300 && terminal!.height > 300 && lab!.y + lab!.height <= terminal!.y + 1,
    JSON.stringify({ lab, terminal }),
  );
  assert.deepEqual(await accessibilityViolations(page), []);
  await page.context().close();
});

test("a lab can be done in Spanish with the keyboard, and the browser persists the progress", async () => {
  const { page, errors } = await open("", { locale: "es-ES", acceptDownloads: true });
  await shows(page, ".headline", /Líder de etcd: cp/);

  const press = async (name: string | RegExp) => {
    await page.getByRole("button", { name }).first().focus();
    await page.keyboard.press("Enter");
  };

  await press("Prácticas");
  await shows(page, ".details", /31\. .*Algunas prácticas necesitan nodos reales/s);
  await press(/^Empezar: Elección de líder en etcd/);
  await shows(page, ".lab", /Paso 1 de 4: Encuentra al líder/);

  const leader = await leaderOn(page);
  await page.getByRole("textbox", { name: /líder/ }).focus();
  await page.keyboard.type(`${leader}\n`);
  await shows(page, ".lab", /Paso 2 de 4: Predice/);

  await press("Terminar la práctica");
  await shows(page, ".details", /1 de 4 pasos hechos/);

  const download = page.waitForEvent("download");
  await press("Guardar mis resultados");
  const { kind, runs } = JSON.parse(readFileSync(await (await download).path(), "utf8"));
  assert.deepEqual([kind, runs.length], ["LabResults", 1]);

  await page.reload();
  await shows(page, ".headline", /Líder de etcd: cp/);
  await press("Prácticas");
  await shows(page, ".details", /1 de 4 pasos hechos/);

  assert.deepEqual(errors, []);
  await page.context().close();
});

test("a link restores a question and faults, and a saved file resumes without a server and can be saved again", async () => {
  const scenario = encodeURIComponent("{question: What is missing?, steps: [stop worker2]}");
  const { page, errors } = await open(`#scenario=${scenario}`, { acceptDownloads: true });
  await shows(page, ".scenario-question", /What is missing\?/);
  const isBroken = () => page.locator(".node[data-node=worker2][data-state=dead]").waitFor();
  await isBroken();

  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: "Create link" }).click();
  const link = await page.getByRole("textbox", { name: "Share" }).inputValue();
  assert.match(link, new RegExp(`^${playground.address}#scenario=[\\w-]{20,200}$`));
  assert.deepEqual(await accessibilityViolations(page), []);

  const files = ["first", "second"].map((name) => join(dir, `${name}.html`));
  for (const file of files) {
    const saving = page.waitForEvent("download");
    await page.getByRole("link", { name: "Save as a file" }).click();
    await (await saving).saveAs(file);
    await page.goto(pathToFileURL(file).href);
    await shows(page, ".headline", /etcd leader: cp\d/);
    await isBroken();
  }

  await page.getByRole("button", { name: "Labs" }).click();
  await shows(page, ".details", /etcd leader election/);

  assert.deepEqual(
    errors,
    files.map((file) => pathToFileURL(file).href),
    "each file loads nothing but itself",
  );
  await page.context().close();
});

test("two tabs are independent", async () => {
  const { page: first, errors } = await open();
  const second = await first.context().newPage();
  second.setDefaultTimeout(TIMEOUT_MS);
  await loadPage(second, playground.address);
  for (const page of [first, second]) {
    await shows(page, ".headline", /3\/3 members healthy/);
    await page.getByRole("button", { name: "Labs" }).click();
    await page.getByRole("button", { name: /^Start: etcd leader election/ }).click();
    await shows(page, ".lab", /Step 1 of/);
  }
  await second.locator(".node[data-node=worker1] .node-name").click();
  await second.getByRole("button", { name: "Stop", exact: true }).click();
  await second.locator(".node[data-node=worker1][data-state=dead]").waitFor();
  assert.equal(
    await first.locator(".node[data-node=worker1]").getAttribute("data-state"),
    "running",
  );
  assert.deepEqual(errors, []);
  await first.context().close();
});

test("after the first visit, the playground works offline, also in an accessible page that embeds it", async () => {
  const { page } = await open("", { serviceWorkers: "allow" });
  await page.evaluate("navigator.serviceWorker.ready.then(() => {})");
  await page.context().setOffline(true);
  await loadPage(page, `${playground.address}example.html`);
  await page
    .frameLocator("flotilla-cluster >> nth=0 >> iframe")
    .getByText("Which member is elected next?")
    .waitFor();
  assert.deepEqual(await accessibilityViolations(page), []);
  await page.context().close();
});

/** Captures the page's workers, so that the test can query the cluster too. */
const KEEP_WORKERS =
  "Worker = class extends Worker { constructor(...args) { super(...args); window.cluster = this; } };";
/** Fetches the states that the cluster has recorded. */
const STATES = `new Promise((resolve) => {
  cluster.addEventListener("message", ({ data }) => data.id === -1 && resolve(JSON.parse(data.text)));
  cluster.postMessage({ kind: "request", id: -1, method: "GET", path: "states" });
})`;

test("a seeded scenario reaches the same states in the browser as with `npm run sim`", async () => {
  const scenario =
    "{ seed: 5, speed: 100, objects: [{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }], steps: [after 2s kill etcd-leader] }";
  const simulated = execFileSync(
    process.execPath,
    [join(ROOT, "tests/simulation/main.ts"), "--scenario", scenario, "--seconds", "21"],
    {
      encoding: "utf8",
    },
  );
  const { page } = await open("THIRD_PARTY_NOTICES.txt");
  await page.addInitScript(KEEP_WORKERS);
  await loadPage(page, `${playground.address}#scenario=${encodeURIComponent(scenario)}`);
  let states: string[] = [];
  await eventually(
    "20 seconds have passed",
    async () => {
      states = await page.evaluate(STATES);
      return states.length >= 2;
    },
    TIMEOUT_MS,
  );
  assert.deepEqual(["seed 5", ...states.slice(0, 2)], simulated.trim().split("\n"));
  await page.context().close();
});
