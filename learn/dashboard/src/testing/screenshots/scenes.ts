// The views that are screenshot-tested. To add one, list it here and write its screenshots:
// UPDATE_TESTDATA=1 node --test learn/dashboard/src/screenshots.test.ts
import type { Page } from "playwright-core";
import type { FakeSize } from "../fake-cluster.ts";
import type { FakeServer } from "../fake-server.ts";

export interface Scene {
  name: string;
  /** Whether this is a main view, which is also captured on a phone and in Spanish. */
  isMain?: true;
  size?: FakeSize;
  /** Sets up what happens in the cluster before the page is opened. Time only passes here. */
  prepare?(server: FakeServer): void;
  /** Navigates to this view. */
  show?(page: Page, server: FakeServer): Promise<void>;
}

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const edit = async (page: Page, kind: string, name: string) => {
  await press(page, "Objects");
  await page.getByLabel("Kind").selectOption(kind);
  await page.locator(".table button", { hasText: name }).click();
  return page.getByRole("textbox", { name: `YAML of ${name}` });
};

export const SCENES: Scene[] = [
  { name: "cluster", isMain: true },
  {
    name: "faults",
    prepare(server) {
      server.cluster.act({ action: "kill", target: "worker3" });
      server.cluster.act({ action: "pause", target: "scheduler-leader" });
      server.cluster.inject({ action: "partition", targets: ["cp1", "cp3"], durationMs: 60_000 });
      server.cluster.inject({
        action: "delay",
        targets: ["cp2", "worker1"],
        delayMs: 100,
        durationMs: 60_000,
      });
      server.pass(3200); // the killed node's pods are being replaced
    },
  },
  {
    name: "node",
    isMain: true,
    show: (page) => page.locator(".node-name", { hasText: "worker1" }).click(),
  },
  {
    name: "election",
    isMain: true,
    async show(page) {
      await press(page, "Replay the election");
      await page.getByRole("slider", { name: "Step", exact: true }).fill("9");
      await page.getByText(/cp3 sends AppendEntries/).waitFor();
    },
  },
  {
    name: "workloads",
    isMain: true,
    prepare: (server) => server.pass(3700), // a new pod is starting
    async show(page) {
      await press(page, "Workloads");
      await page.locator(".workloads summary", { hasText: /^hasher/ }).click();
    },
  },
  {
    name: "pods",
    isMain: true,
    async show(page) {
      await press(page, "Pods");
      await page.locator(".pod-diagram .volume").first().waitFor();
      await page.locator(".pod-diagram .note").first().waitFor({ state: "detached" });
    },
  },
  {
    name: "request-path",
    async show(page) {
      await press(page, "Workloads");
      await page.locator(".workloads summary", { hasText: /^hasher/ }).click();
      await press(page, "Follow the last change: hasher");
      await press(page, "scheduled");
      await page.getByText(/^Step 5 of 8/).waitFor();
    },
  },
  {
    name: "request",
    async show(page) {
      await page.locator(".find input").fill("deployment/web");
      await page.getByRole("button", { name: "workload/default/Deployment/web" }).click();
      await page
        .locator(".details .event-list button", { hasText: "kubectl: patch" })
        .last()
        .click();
      await page.locator(".trace").waitFor();
    },
  },
  {
    name: "past",
    async show(page, server) {
      await press(page, "Compare from here");
      await page.locator("input[type=range]").fill(String(server.now() - 16_000));
    },
  },
  {
    name: "objects",
    isMain: true,
    async show(page) {
      await press(page, "Objects");
      await page.getByLabel("Kind").selectOption("apps/v1/deployments");
      await page.locator(".table").waitFor();
    },
  },
  {
    name: "editor",
    async show(page, server) {
      const text = await edit(page, "apps/v1/deployments", "web");
      await text.fill((await text.inputValue()).replace(/replicas: .*/, "replicas: 5"));
      server.objects.pause();
      await press(page, "Apply");
      await page.locator(".problem").waitFor();
    },
  },
  {
    name: "experiments",
    async show(page, server) {
      await press(page, "Experiments");
      await press(page, "Start: etcd-leader");
      await page.locator(".run", { hasText: "led by" }).waitFor();
      server.experiments.finish();
      await page.getByText("Open the report").waitFor();
      await page.getByText("Reports", { exact: true }).click();
    },
  },
  {
    name: "labs",
    async show(page) {
      await press(page, "Labs");
      await press(page, "Start: etcd leader election");
      await page.locator(".current-step h4").waitFor();
    },
  },
  {
    name: "drills",
    async show(page) {
      await press(page, "Drills");
      await page.locator(".drill-form").waitFor();
    },
  },
  {
    name: "drill",
    isMain: true,
    prepare(server) {
      server.drills.start();
      server.pass(200);
    },
    show: (page) => page.locator(".ticket").waitFor(),
  },
  {
    name: "debrief",
    prepare: (server) => server.drills.giveUp(),
    async show(page) {
      await press(page, "Drills");
      await page.locator(".cause").waitFor();
    },
  },
  {
    name: "why",
    async show(page) {
      await page.locator(".pod").first().click();
      await page.locator("summary", { hasText: "Why?" }).click();
      await page.getByText("Its image web:v9 can't be pulled.").waitFor();
    },
  },
  { name: "logs", show: (page) => press(page, "Logs") },
  {
    name: "terminal",
    async show(page) {
      await press(page, "Terminal");
      await page.locator(".xterm-rows", { hasText: "$" }).waitFor();
    },
  },
  { name: "fleet", size: { controlPlanes: 3, workers: 1000, podsPerWorker: 10 } },
  {
    name: "zones",
    size: { controlPlanes: 3, workers: 0, podsPerWorker: 10, hollowNodes: 5000 },
    prepare(server) {
      server.cluster.loseZone("zone-b");
      server.pass(1000);
    },
  },
  {
    name: "outage",
    prepare(server) {
      server.cluster.act({ action: "kill", target: "etcd-leader" });
      server.pass(150); // the election is in progress
    },
    async show(page, server) {
      server.close();
      await page.getByText("flotillad is not responding").waitFor();
    },
  },
];
