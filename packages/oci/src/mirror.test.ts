import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, beforeEach, test } from "node:test";
import { dialDirectly } from "./dial.ts";
import { imageFromBinary } from "./in-memory-image.ts";
import { MIRROR_TOKEN_HEADER, serveMirror } from "./mirror.ts";
import { readProxies } from "./proxy.ts";
import { computeDigest, createLayer, createTestImage } from "./testing/images.ts";
import { startRegistry, type TestRegistry } from "./testing/registry.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-mirror-"));
const TOKEN = "the-token";
let registry: TestRegistry;
let mirror: ReturnType<typeof serveMirror>;
before(async () => {
  registry = await startRegistry();
  const config = { registriesFile: join(dir, "registries.yaml"), dockerConfigFile: "" };
  const images = new Map([
    ["made.example/pause", await imageFromBinary(["/pause"], Buffer.from("program"), process.arch)],
  ]);
  mirror = serveMirror({
    dial: dialDirectly(readProxies({})),
    token: TOKEN,
    config,
    builtin: images,
  });
  await new Promise<void>((resolve) => mirror.listen(0, "127.0.0.1", resolve));
});
after(() => {
  mirror.close();
  registry.close();
  rmSync(dir, { recursive: true, force: true });
});
beforeEach(() => Object.assign(registry, { requests: [], login: { kind: "none", user: "" } }));

const get = (path: string, init: RequestInit = {}, ns = registry.host) =>
  fetch(`http://127.0.0.1:${(mirror.address() as AddressInfo).port}/v2/${path}?ns=${ns}`, {
    ...init,
    headers: { [MIRROR_TOKEN_HEADER]: TOKEN, ...init.headers },
  });

test("a client without the token gets nothing, not even from the cache, and no registry is contacted for it", async () => {
  const image = createTestImage([await createLayer(["private"])]);
  registry.push("private:1", image);
  const { url, status } = await get("private/manifests/1");
  assert.equal(status, 200);
  registry.requests.length = 0;

  for (const path of [
    "manifests/1",
    `manifests/${computeDigest(image.manifest)}`,
    `blobs/${image.id}`,
  ]) {
    assert.equal((await fetch(url.replace("manifests/1", path))).status, 403);
    assert.equal(
      (await get(`private/${path}`, { headers: { [MIRROR_TOKEN_HEADER]: "wrong" } })).status,
      403,
    );
  }
  assert.deepEqual(registry.requests, []);
});

test("manifests and blobs are proxied from the upstream registry, and a manifest is fetched only once", async () => {
  const image = createTestImage([await createLayer(["bin/sh", "shell"])]);
  registry.push("web:1", image);
  const head = await get("web/manifests/1", { method: "HEAD" });
  const digest = computeDigest(image.manifest);
  assert.deepEqual([head.status, head.headers.get("docker-content-digest")], [200, digest]);
  assert.equal(head.headers.get("content-type"), "application/vnd.oci.image.manifest.v1+json");
  assert.equal(await (await get(`web/manifests/${digest}`)).text(), image.manifest);
  assert.equal(registry.requests.filter((request) => request.includes("manifests")).length, 1);
  const blob = image.blobs.get(image.id)!;
  const rest = await get(`web/blobs/${image.id}`, { headers: { range: "bytes=5-" } });
  assert.deepEqual([rest.status, await rest.text()], [206, blob.subarray(5).toString()]);
});

test("a missing image is 404", async () =>
  assert.equal((await get("none/manifests/1")).status, 404));

test("credentials are requested only if the upstream registry requires them", async () => {
  registry.push("secret:1", createTestImage([await createLayer(["a"])]));
  registry.login = { kind: "basic", user: "me:word" };
  const refused = await get("secret/manifests/1");
  assert.deepEqual(
    [refused.status, refused.headers.get("www-authenticate")],
    [401, 'Basic realm="registry"'],
  );
  const login = (text: string) => ({
    headers: { authorization: `Basic ${Buffer.from(text).toString("base64")}` },
  });
  assert.equal((await get("secret/manifests/1", login("me:wrong"))).status, 403);
  assert.equal((await get("secret/manifests/1", login("me:word"))).status, 200);
});

test("an image that no registry has is served with its layer", async () => {
  const manifest = (await (await get("pause/manifests/any", {}, "made.example")).json()) as {
    layers: { digest: string }[];
  };
  const layer = await get(`pause/blobs/${manifest.layers[0]!.digest}`, {}, "made.example");
  assert.match(await layer.text(), /^pause\0.*program/s);
});

test("a dead mirror fails over to the next one, and changes to registries.yaml apply immediately", async () => {
  const mirrors = [await startRegistry(), await startRegistry()];
  const image = createTestImage([await createLayer(["bin/sh", "shell"])]);
  for (const one of mirrors) one.push("app:1", image);
  const use = (...order: TestRegistry[]) =>
    writeFileSync(
      join(dir, "registries.yaml"),
      JSON.stringify({
        mirrors: { "far.example": { endpoint: order.map(({ host }) => `http://${host}`) } },
      }),
    );
  const blob = async () => (await get(`app/blobs/${image.id}`, {}, "far.example")).status;
  const [first, second] = mirrors as [TestRegistry, TestRegistry];
  use(first, second);
  assert.equal(await blob(), 200);
  assert.deepEqual([first.requests.length, second.requests.length], [1, 0]);
  use(second, first);
  assert.equal(await blob(), 200);
  assert.deepEqual([first.requests.length, second.requests.length], [1, 1]);
  second.close();
  assert.equal(await blob(), 200);
  assert.deepEqual([first.requests.length, second.requests.length], [2, 1]);
  first.close();
  rmSync(join(dir, "registries.yaml"));
});
