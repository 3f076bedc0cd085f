// Follows docs/guides/docker.md as a Docker Desktop user would: `npm test -- --suite engine`. Only
// Docker's socket and the published ports are reachable, and the directory contains only a
// release's docker-compose.yml and the workspace.
// Requires: chromium
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import * as clients from "@flotilla/testing/clients.ts";
import { releaseComposeFile } from "../../../tools/release/compose-file.ts";
import { ok, ROOT } from "../../support/run.ts";
import { Engine, skipReason } from "./engine.ts";

/** The name of an image that only this engine has. */
const IMAGE = "flotilla/node:9.9.9";
const PORTS = ["6443", "7069", "7080"];
const MINUTE_MS = 60_000;

describe("a cluster in a Docker engine that is isolated from the client", {
  concurrency: 1,
  skip: skipReason(),
}, () => {
  const engine = new Engine();
  const cwd = join(engine.dir, "empty");
  const kubeconfig = join(engine.dir, "kubeconfig.yaml");
  const env = { FLOTILLA_FAILOVER: "fast" };
  const compose = (...args: string[]) =>
    engine.run("docker-compose", args, { cwd, env, timeoutMs: 5 * MINUTE_MS });
  const flotilla = (...args: string[]) => compose("exec", "-T", "flotilla", "flotilla", ...args);
  const kubectl = (...args: string[]) =>
    engine.run(clients.kubectl(), ["--request-timeout=10s", ...args], {
      env: { KUBECONFIG: kubeconfig, ...clients.FAST_STARTUP_ENV },
    });

  before(async () => {
    mkdirSync(join(cwd, "workspace"), { recursive: true });
    writeFileSync(
      join(cwd, "docker-compose.yml"),
      releaseComposeFile(readFileSync(join(ROOT, "docker-compose.yml"), "utf8"), IMAGE),
    );
    await engine.start(PORTS);
    // Building the image may need Internet access.
    const build = { DOCKER_HOST: engine.host, KUBECTL: clients.kubectl() };
    await ok("sh", ["deploy/build-image.sh", IMAGE], { env: build, timeoutMs: 10 * MINUTE_MS });
  });
  after(() => engine.stop());

  test("up -d starts it, and kubectl works", async () => {
    await compose("up", "-d");
    const write = async () =>
      writeFileSync(kubeconfig, await flotilla("kubeconfig"), { mode: 0o600 });
    await eventually(
      "the cluster says how to reach it",
      () => write().then(() => true),
      2 * MINUTE_MS,
    );
    const nodes = async () =>
      (await kubectl("get", "nodes", "--no-headers")).match(/\sReady\s/g)?.length;
    await eventually("six nodes are Ready", async () => (await nodes()) === 6, 3 * MINUTE_MS);
  });

  test("the client reaches the cluster only through the published ports", async () => {
    assert.equal(await engine.run("ip", ["route"]), "");
    await assert.rejects(
      engine.run("curl", ["--silent", "--max-time", "2", "http://172.30.0.21:10250"]),
      /ended with 7/,
    );
  });

  test("./flotilla on the host discovers the cluster", async () => {
    assert.match(await engine.run(join(ROOT, "flotilla"), ["status"]), /worker3/);
  });

  test("labs can be solved, and an experiment has a verdict", async () => {
    const printed = await flotilla("lab", "test", "1", "13");
    assert.match(printed, /✓ components/);
    assert.match(printed, /✓ leader-election/);
    assert.match(await flotilla("chaos", "run", "etcd-leader", "--runs", "1"), /PASSED/);
  });

  test("the dashboard shows the cluster, and its link opens a Service", async () => {
    await kubectl("create", "deployment", "web", "--image=lab/web:v1"); // a lab built this image
    await kubectl("expose", "deployment", "web", "--port=80");
    await kubectl("rollout", "status", "deployment/web", "--timeout=9s");
    const browser = await launchBrowser(engine.wrapper("/usr/bin/chromium"));
    try {
      const page = await browser.newPage({ locale: "en-US" });
      await page.goto((await flotilla("open", "--print")).trim());
      await page
        .getByText(/etcd leader: cp\d/)
        .first()
        .waitFor();
      const link = page.locator('.served a[href="http://web.default.svc.localhost:7080/"]');
      await link.waitFor();
      const opened = page.waitForEvent("popup");
      await link.click();
      await (await opened).getByText(/^v1 web-/).waitFor();
    } finally {
      await browser.close();
    }
  });

  test("down -v leaves nothing behind", async () => {
    await compose("down", "-v");
    const left = await Promise.all([
      engine.run("docker", ["ps", "--all", "--quiet"]),
      engine.run("docker", ["volume", "ls", "--quiet"]),
      engine.run("docker", ["network", "ls", "--quiet", "--filter=type=custom"]),
    ]);
    assert.deepEqual(left, ["", "", ""]);
  });
});
