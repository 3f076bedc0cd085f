import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type KubeObject, type ResourceType } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { createClient } from "./create-client.ts";
import type { HttpRequest } from "./rest/http-transport.ts";

test("with gRPC servers, only the kinds of extension servers are requested over REST", async () => {
  const requests: string[] = [];
  const http = {
    request: async ({ method, path }: HttpRequest) => {
      requests.push(`${method} ${path}`);
      return { status: 200, headers: {}, body: bytes('{"items":[{"metadata":{"name":"a"}}]}') };
    },
    close: () => void requests.push("closed"),
  };

  const deps = {
    clock: new FakeClock(),
    random: seededRandom(1),
    log: silentLogger,
    readFile: () => "",
    http,
  };
  const config = {
    server: "http://x",
    grpcServers: ["127.0.0.1:1"],
    tls: {},
    credentials: { kind: "none" as const },
  };
  const client = createClient(deps, config);

  const widgets: ResourceType<KubeObject> = {
    group: "widgets.example.com",
    version: "v1",
    resource: "widgets",
    kind: "Widget",
    namespaced: true,
    extension: true,
  };
  const { items } = await client.list(widgets, { namespace: "ns" });
  assert.deepEqual([items[0]?.metadata.name, items[0]?.kind], ["a", "Widget"]);

  const stopped = AbortSignal.abort();
  await assert.rejects(client.list(ConfigMaps, { signal: stopped }));

  client.close();
  assert.deepEqual(requests, ["GET /apis/widgets.example.com/v1/namespaces/ns/widgets", "closed"]);
});

async function* bytes(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}
