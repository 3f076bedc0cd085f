import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, ConfigMaps, ServiceAccounts } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FakeApiClient } from "../fake/index.ts";
import type { HttpRequest } from "../rest/http-transport.ts";
import { createAccountClients } from "./clients.ts";

/**
 * An owner whose server issues tokens of one hour, and a connection that records whose token each
 * request carries.
 */
function setup() {
  const clock = new FakeClock();
  const owner = new FakeApiClient(clock);
  const server = { down: false, status: 200 };
  let issued = 0;

  owner.react("create", "serviceaccounts", ({ subresource, name, namespace }) => {
    if (subresource !== "token") return undefined;
    if (server.down) throw apiError("ServiceUnavailable", "no API server is available");
    if (!owner.all(ServiceAccounts, namespace).some(({ metadata }) => metadata.name === name)) {
      throw apiError("NotFound", "no account");
    }
    const expirationTimestamp = new Date(clock.now() + 3_600_000).toISOString();
    return { status: { token: `${name}-${++issued}`, expirationTimestamp } };
  });

  const seen: string[] = [];
  const http = {
    request: async ({ headers }: HttpRequest) => {
      seen.push(String(headers["authorization"]));
      return { status: server.status, headers: {}, body: (async function* () {})() };
    },
    close() {},
  };
  const deps = { clock, random: seededRandom(1), log: silentLogger, readFile: () => "", http };
  const config = {
    server: "http://x",
    grpcServers: [],
    tls: {},
    credentials: { kind: "none" as const },
    userAgent: "manager",
  };
  const accounts = createAccountClients(deps, config, "kube-system", owner);

  const call = (name: string) => {
    const { client } = accounts.of(name);
    return () => client.deleteCollection(ConfigMaps, { namespace: "ns" }).catch(() => {});
  };
  return { clock, owner, server, seen, call };
}

test("each client sends the token of its own account, which is created if it is missing", async () => {
  const { owner, seen, call } = setup();
  const a = call("a");
  const b = call("b");
  await Promise.all([a(), a()]);
  await b();
  assert.deepEqual(seen, ["Bearer a-1", "Bearer a-1", "Bearer b-2"]);
  assert.deepEqual(
    owner.all(ServiceAccounts, "kube-system").map(({ metadata }) => metadata.name),
    ["a", "b"],
  );
});

test("a token is renewed before it expires, and kept while no server responds", async () => {
  const { clock, server, seen, call } = setup();
  const a = call("a");
  await a();
  await clock.advanceAsync(47 * 60_000);
  await a();
  await clock.advanceAsync(2 * 60_000);
  server.down = true;
  await a();
  server.down = false;
  await a();
  assert.deepEqual(seen, ["Bearer a-1", "Bearer a-1", "Bearer a-1", "Bearer a-2"]);
});

test("after a server has rejected a token, the next call uses a new one", async () => {
  const { server, seen, call } = setup();
  const a = call("a");
  server.status = 401;
  await a();
  server.status = 200;
  await a();
  assert.deepEqual(seen, ["Bearer a-1", "Bearer a-2"]);
});
