// How the server behaves without etcd and while it shuts down, where upstream is not forgiving.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ConfigMaps, Namespaces } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { type ApiClient, createClient } from "@flotilla/client";
import { systemClock, systemRandom } from "@flotilla/process";
import { freePort } from "@flotilla/testing";
import { Harness } from "./harness.ts";

async function start(t: TestContext, ...flags: string[]) {
  const port = await freePort();
  const harness = new Harness({ flags: () => [`--grpc-port=${port}`, ...flags] });
  t.after(() => harness.stop());
  await harness.start(1);

  const readFile = (name: string) => readFileSync(join(harness.dir, name), "utf8");
  const deps = { clock: systemClock, random: systemRandom, log: silentLogger, readFile };
  const connect = (grpcServers: string[]) => {
    const client = createClient(deps, {
      server: `https://127.0.0.1:${harness.port(0)}`,
      grpcServers,
      tls: { ca: readFile("ca.crt"), cert: readFile("admin.crt"), key: readFile("admin.key") },
      credentials: { kind: "none" },
    });
    t.after(() => client.close());
    return client;
  };
  return { harness, readFile, rest: connect([]), grpc: connect([`127.0.0.1:${port}`]) };
}

/** Shuts the server down during a watch. Resolves to how long the watch has lasted. */
async function watchShutdown(harness: Harness, client: ApiClient, timeoutSeconds: number) {
  const startMs = performance.now();
  let stopped: Promise<void> | undefined;
  for await (const _event of client.watch(Namespaces, { timeoutSeconds })) {
    stopped ??= harness.kill(0, "SIGTERM");
  }

  const durationMs = performance.now() - startMs;
  await stopped;
  assert.equal(harness.exitCode(0), 0);
  return durationMs;
}

test("a component's watch keeps a server from exiting", async (t) => {
  const { harness, grpc } = await start(t);
  assert.ok((await watchShutdown(harness, grpc, 3)) > 2900);
});

test("--shutdown-watch-termination-grace-period ends it", async (t) => {
  const { harness, grpc } = await start(t, "--shutdown-watch-termination-grace-period=1s");
  assert.ok((await watchShutdown(harness, grpc, 300)) < 60_000);
});

test("a write that waits for etcd is dropped when its client gives up", async (t) => {
  const { harness, rest, grpc } = await start(t);
  const create = (client: ApiClient, name: string, signal?: AbortSignal) =>
    client.create(ConfigMaps, { metadata: { name, namespace: "default" } }, { signal });

  await harness.killEtcd();
  await assert.rejects(rest.get(Namespaces, "default", { signal: AbortSignal.timeout(500) }));
  const patient = create(rest, "patient");
  await assert.rejects(create(rest, "rest", AbortSignal.timeout(500)));
  await assert.rejects(create(grpc, "grpc", AbortSignal.timeout(500)));

  harness.startEtcd();
  await patient;
  await harness.ready(0);
  const { items } = await rest.list(ConfigMaps, { namespace: "default" });
  assert.deepEqual(
    items.map(({ metadata }) => metadata.name),
    ["patient"],
  );
});

test("a watch can't resume from before the server's start", async (t) => {
  const { harness, rest } = await start(t);
  const { resourceVersion } = await rest.list(Namespaces);
  await rest.create(Namespaces, { metadata: { name: "missed" } });
  await harness.restart(0);

  const events = rest.watch(Namespaces, { resourceVersion });
  await assert.rejects(events[Symbol.asyncIterator]().next(), /too old resource version/);
});

test("a server that starts without etcd exits", async (t) => {
  const { harness, readFile } = await start(t);
  await harness.killEtcd();
  await harness.kill(0);

  assert.deepEqual(await once(harness.startReplica(0), "exit"), [255, null]);
  assert.match(readFile("apiserver-0.log"), /error creating storage factory: context deadline/);
});
