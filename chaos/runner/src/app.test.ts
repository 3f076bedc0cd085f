import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { connectCluster, runFiles } from "./app.ts";

const KUBECONFIG = `
current-context: a
contexts: [{name: a, context: {cluster: a, user: a}}]
clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: a, user: {}}]`;

test("an interrupted experiment is reported as aborted, even if the cluster never responds", async () => {
  const dir = mkdtempSync(join(tmpdir(), "chaos-"));
  const sockets: Socket[] = [];
  const silent = createServer((socket) => void sockets.push(socket.on("error", () => {})));
  const connected = new Promise((resolve) => silent.once("connection", resolve));
  silent.listen(join(dir, "control.sock"));
  writeFileSync(join(dir, "kubeconfig"), KUBECONFIG);

  const clock = new FakeClock();
  const interrupted = new AbortController();
  let printed = "";
  const print = (text: string) => {
    printed += text;
  };
  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    print,
    signal: interrupted.signal,
  };

  const files = [join(import.meta.dirname, "../../../examples/chaos/etcd-leader.yaml")];
  const access = { controlSocket: join(dir, "control.sock"), kubeconfig: join(dir, "kubeconfig") };
  const more = {
    reports: dir,
    running: dir,
    runs: 1,
    seed: 1,
    command: "run",
    undo: { discard: false, program: "flotilla" },
    allowHostCommands: false,
    env: {},
    install: { node: "", dist: "", path: "" },
  };
  const exitCode = runFiles(deps, { files, ...access, ...more });
  await connected;

  interrupted.abort();
  await clock.advanceAsync(0);
  assert.match(printed, /\nInterrupted: healing the injected faults before exiting\.\n$/);
  assert.equal(readFileSync(join(dir, "last.log"), "utf8"), printed);

  await clock.advanceAsync(9000);
  assert.equal(await exitCode, 3);
  assert.match(printed, /No report was written because the cluster did not respond/);

  for (const socket of sockets) socket.destroy();
  silent.close();
  rmSync(dir, { recursive: true });
});

test("only the last 10 MiB of a log are kept", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "chaos-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const server = createHttpServer((_, response) => response.end(`${"x".repeat(25e6)} done`));
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const { port } = server.address() as AddressInfo;
  const access = { controlSocket: join(dir, "control.sock"), kubeconfig: join(dir, "kubeconfig") };
  writeFileSync(access.kubeconfig, KUBECONFIG.replace("127.0.0.1:1", `127.0.0.1:${port}`));
  const { requests, close } = connectCluster(new FakeClock(), access, {});
  t.after(close);

  const log = await requests.readLog("default", "task", "main");
  assert.deepEqual([log.length, log.slice(-6)], [10 * 1024 * 1024, "x done"]);
});
