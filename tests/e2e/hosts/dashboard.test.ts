// Inspects a multi-host cluster in the dashboard and injects faults there, as described in
// docs/guides/multi-host.md. `npm test -- --suite hosts` runs it. It needs root.
// Requires: chromium
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type {
  ActionReply,
  ExperimentRun,
  Frame,
  Key,
  LogLine,
  PodEntry,
  ProcessEntry,
} from "@flotilla/recording";
import { eventually } from "@flotilla/testing";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import { kubectl } from "@flotilla/testing/clients.ts";
import type { Browser, Page } from "playwright-core";
import { failure, type Result, ROOT } from "../../support/run.ts";
import { type Host, Lan } from "./lan.ts";

/** Kills the kubelet of the other host. */
const EXPERIMENT = readFileSync(
  join(ROOT, "examples/chaos/kubelet-killed.yaml"),
  "utf8",
).replaceAll("worker1", "madrid");

describe("the dashboard of a multi-host cluster", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  let berlin: Host;
  let madrid: Host;
  let browser: Browser;
  let page: Page;

  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("command", [], result);
    return result.stdout;
  };
  const flotilla = async (...args: string[]): Promise<string> =>
    success(await berlin.flotilla(...args));
  const kube = async (...args: string[]): Promise<string> =>
    success(await berlin.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args]));
  /** Sends a request as the dashboard does. */
  const sendRequest = <T>(method: string, path: string, body?: object): Promise<T> =>
    page.evaluate(
      async ([method, path, body]) => {
        const reply = await fetch(path!, { method: method!, ...(body && { body }) });
        const text = await reply.text();
        if (!reply.ok) throw new Error(`${reply.status}: ${text}`);
        return JSON.parse(text);
      },
      [method, path, body && JSON.stringify(body)] as const,
    );

  before(async () => {
    [berlin, madrid] = [await lan.addHost("berlin"), await lan.addHost("madrid")];
    await flotilla("init");
    const command = await flotilla("token", "create", "--print-join-command");
    success(await madrid.flotilla(...command.trim().split(" ").slice(1)));
    await kube("wait", "--for=condition=Ready", "node/berlin", "node/madrid", "--timeout=5m");
    await kube(
      "rollout",
      "status",
      "--namespace=kube-system",
      "daemonset/pod-network",
      "--timeout=5m",
    );
    const program = join(berlin.logs, "browser");
    writeFileSync(
      program,
      `#!/bin/sh\nexec nsenter --target=${berlin.pid} --net /usr/bin/chromium "$@"\n`,
      { mode: 0o755 },
    );
    browser = await launchBrowser(program);
    page = await browser.newPage({ locale: "en-US", viewport: { width: 1400, height: 900 } });
    await page.goto((await flotilla("open", "--print")).trim());
  });
  after(async () => {
    await browser?.close();
    await lan.destroy();
  });

  test("it shows both hosts and the leader", async () => {
    await page.getByText("madrid").first().waitFor();
    await eventually("the etcd leader is known", async () => {
      const { entries } = await sendRequest<Frame>("GET", "table");
      return (
        (entries["member/berlin"] as { role: string } | undefined)?.role === "leader" &&
        "process/madrid/kubelet" in entries
      );
    });
  });

  test("Berlin can be partitioned from Madrid until the fault is healed", async () => {
    const ping = () => berlin.sh(`timeout 3 busybox ping -c 1 -W 2 ${madrid.address}`);
    await ping();
    const request = { action: "partition", targets: ["berlin", "madrid"], durationMs: 60_000 };
    const { command } = await sendRequest<ActionReply>("POST", "faults", request);
    assert.equal(command, "flotilla chaos inject partition berlin madrid --for 60s");
    await assert.rejects(ping());
    await eventually("the page shows the partition", async () =>
      Object.values((await sendRequest<Frame>("GET", "table")).entries).some(
        (entry) => entry && "action" in entry && entry.action === "partition",
      ),
    );
    await sendRequest("DELETE", "faults");
    await eventually("packets pass again", ping);
  });

  test("the other host's logs and terminal are available", async () => {
    const lines = await eventually("the log", async () => {
      const found = await sendRequest<LogLine[]>("GET", "lines?key=process/madrid/kubelet");
      return found.length > 0 && found;
    });
    assert.ok(lines.every(({ at }) => at > 0));

    const address = new URL(
      "terminal?node=madrid&columns=80&rows=24",
      page.url().replace(/^http/, "ws"),
    ).href;
    const name = await page.evaluate(async (address) => {
      const socket = new WebSocket(address);
      socket.binaryType = "arraybuffer";

      return new Promise<string>((resolve) => {
        let text = "";
        let requested = false;
        socket.onmessage = ({ data }) => {
          text += typeof data === "string" ? data : new TextDecoder().decode(data);
          // What is typed before the shell is ready gets lost.
          if (!requested && text.includes("madrid#")) {
            socket.send(new TextEncoder().encode("echo name=$(cat /etc/hostname)\n"));
          }
          requested ||= text.includes("madrid#");
          if (/^name=madrid/m.test(text)) resolve(text);
        };
        socket.onclose = () => resolve(`closed: ${text}`);
      });
    }, address);
    assert.doesNotMatch(name, /^closed/);
  });

  test("a pod on the other host can be killed, and restarts", async () => {
    const { entries } = await sendRequest<Frame>("GET", "table");
    const isThere = (key: string) =>
      key.startsWith("pod/kube-system/kube-proxy-") &&
      (entries[key as Key] as PodEntry).node === "madrid";
    const pod = Object.keys(entries).find(isThere)!;
    const { message } = await sendRequest<ActionReply>("POST", "act", {
      action: "kill",
      target: pod,
    });
    assert.match(message, /^killed kube-proxy \(pid \d+\) of pod\/kube-system\/kube-proxy-/);
    const restarts = () =>
      kube(
        "get",
        `pod/${pod.split("/")[2]}`,
        "--namespace=kube-system",
        "-o",
        "jsonpath={.status.containerStatuses[0].restartCount}",
      );
    await eventually("it runs again", async () => Number(await restarts()) > 0);
  });

  test("an unresponsive kubelet is shown as such", async () => {
    const state = async () =>
      ((await sendRequest<Frame>("GET", "table")).entries["process/madrid/kubelet"] as ProcessEntry)
        .state;
    const signal = (name: string) => madrid.sh(`kill -${name} $(pgrep -f '[/]dist/kubelet.mjs')`);
    await signal("STOP");
    await eventually("the page shows it", async () => (await state()) === "unreachable");
    await page.getByText("unhealthy").first().waitFor();
    await signal("CONT");
    await eventually("it runs again", async () => (await state()) === "running");
  });

  test("an experiment can be started and stopped", async () => {
    const { message } = await sendRequest<ActionReply>("POST", "experiment", { text: EXPERIMENT });
    assert.equal(message, "started kubelet-killed");
    await eventually(
      "it runs",
      async () =>
        (await sendRequest<ExperimentRun>("GET", "experiment")).running?.experiment ===
        "kubelet-killed",
    );
    await eventually("it has ended", async () => {
      await sendRequest("DELETE", "experiment");
      return (await sendRequest<ExperimentRun>("GET", "experiment")).running === undefined;
    });
  });
});
