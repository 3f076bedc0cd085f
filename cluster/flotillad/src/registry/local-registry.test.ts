// Uses: registry
// Requires: linux
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { readProxies } from "@flotilla/oci";
import { computeDigest } from "@flotilla/oci/testing/images.ts";
import { systemClock, systemRandom } from "@flotilla/process";
import { isAlive, signal } from "@flotilla/process/proc.ts";
import { readRecord } from "@flotilla/supervisor";
import { eventually, freePort } from "@flotilla/testing";
import { findBinary } from "../nodes/index.ts";
import { ensureRegistryBinary } from "./binary.ts";
import { LocalRegistry } from "./local-registry.ts";

const install = { node: "", dist: "", path: process.env["PATH"] ?? "" };
const skip = !findBinary("docker-registry", install.path) && "needs registry";
const BLOB = "a layer";

function createRegistry(t: TestContext) {
  const layout = clusterLayout(mkdtempSync(join(tmpdir(), "flotilla-registry-")));
  for (const directory of [layout.run, layout.logs]) mkdirSync(directory);

  const deps = {
    clock: systemClock,
    random: systemRandom,
    log: silentLogger,
    install,
    bindAddress: "127.0.0.1",
  };
  const registry = new LocalRegistry(layout, {
    ...deps,
    driver: { capabilities: { managesNodes: true, sharesFileSystem: true, usesHostNetwork: true } },
  });
  t.after(async () => {
    await registry.stop();
    rmSync(layout.state, { recursive: true });
  });

  return { layout, registry, findProcess: () => readRecord(join(layout.run, "registry.json"))! };
}

async function pushBlob(port: number): Promise<void> {
  const { headers } = await fetch(`http://127.0.0.1:${port}/v2/app/blobs/uploads/`, {
    method: "POST",
  });
  const { status } = await fetch(`${headers.get("location")}&digest=${computeDigest(BLOB)}`, {
    method: "PUT",
    body: BLOB,
  });
  assert.equal(status, 201);
}

const pullBlob = async (port: number) =>
  (await fetch(`http://127.0.0.1:${port}/v2/app/blobs/${computeDigest(BLOB)}`)).text();

test("what was pushed survives a crash, turning the registry off, and a change of its port", {
  skip,
}, async (t) => {
  const { registry, findProcess } = createRegistry(t);
  const port = await freePort();
  await registry.set(port);
  await pushBlob(port);

  const crashed = findProcess();
  signal(crashed, "SIGKILL");
  await eventually(
    "it is restarted",
    async () => findProcess().pid !== crashed.pid && (await pullBlob(port)) === BLOB,
  );

  await registry.set(undefined);
  assert.equal(isAlive(findProcess()), false);
  await assert.rejects(pullBlob(port));

  const otherPort = await freePort();
  await registry.set(otherPort);
  assert.equal(await pullBlob(otherPort), BLOB);
});

test("a port that is in use is an error, and the previous port stays open", { skip }, async (t) => {
  const { registry } = createRegistry(t);
  const port = await freePort();
  await registry.set(port);

  const takenPort = await freePort();
  const other = createServer().listen(takenPort, "127.0.0.1");
  t.after(() => other.close());
  await once(other, "listening");

  await assert.rejects(registry.set(takenPort), /EADDRINUSE.*--registry PORT/);
  await pushBlob(port);
});

test("a website can't push, neither directly nor by DNS rebinding", { skip }, async (t) => {
  const port = await freePort();
  await createRegistry(t).registry.set(port);
  const startUpload = async (headers: Record<string, string>) => {
    const call = request(`http://127.0.0.1:${port}/v2/app/blobs/uploads/`, {
      method: "POST",
      headers,
    });
    const [response] = await once(call.end(), "response");
    return response.resume().statusCode;
  };

  assert.equal(await startUpload({ host: `localhost:${port}` }), 202);
  assert.equal(await startUpload({ host: `localhost.site.example:${port}` }), 403);
  assert.equal(await startUpload({ origin: "https://site.example" }), 403);
});

test("a missing binary is downloaded rather than installed, and a failure leaves nothing behind", async (t) => {
  const { layout } = createRegistry(t);
  const calls = join(layout.state, "calls");
  writeFileSync(
    join(layout.state, "apt-get"),
    `#!/bin/sh\necho "$1" >>${calls}; : >partial.deb; exit 100\n`,
    { mode: 0o755 },
  );
  const deps = {
    install: { ...install, path: layout.state },
    registries: { dockerConfig: "", proxies: readProxies({}) },
  };
  const steps = new Steps(systemClock, () => {});

  await assert.rejects(
    ensureRegistryBinary(layout, deps, { noInstall: true, steps }),
    /on the PATH/,
  );
  await assert.rejects(
    ensureRegistryBinary(layout, deps, { noInstall: false, steps }),
    /apt-get update/,
  );

  assert.equal(readFileSync(calls, "utf8"), "download\n");
  assert.deepEqual(readdirSync(layout.registry), []);
});
