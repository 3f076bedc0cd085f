import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { zstdCompressSync } from "node:zlib";
import type { Clock } from "@flotilla/base";
import { silentLogger } from "@flotilla/base";
import { dialDirectly, untilAborted } from "./dial.ts";
import type { Credentials } from "./docker-config.ts";
import { collectByDiskUse, DEFAULT_IMAGE_GC_POLICY, prune } from "./image-gc.ts";
import { readProxies } from "./proxy.ts";
import { pullImage } from "./pull.ts";
import { locate } from "./stack.ts";
import { ImageStore } from "./store.ts";
import { connectStoreWriter, createStoreWriter, serveStoreWriter } from "./store-writer.ts";
import { computeDigest, createLayer, createTestImage } from "./testing/images.ts";
import { startRegistry, type TestRegistry } from "./testing/registry.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
/** A clock whose timers fire at once, so that tests don't wait between attempts. */
const clock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimeout(fn) {
    const timer = setImmediate(fn);
    return { cancel: () => clearImmediate(timer) };
  },
  setInterval: () => ({ cancel: () => {} }),
};
const dial = dialDirectly(readProxies({}));

let dir: string;
let registry: TestRegistry;
let store: ImageStore;
before(async () => {
  registry = await startRegistry();
});
after(() => registry.close());
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-oci-"));
  store = new ImageStore(join(dir, "store"), clock);
  Object.assign(registry, {
    requests: [],
    login: { kind: "none", user: "" },
    misbehave: () => false,
  });
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const pull = (name: string, credentials?: Credentials, through = dial) => {
  const config = {
    registriesFile: join(dir, "registries.yaml"),
    dockerConfigFile: join(dir, "config.json"),
    arch: process.arch,
  };
  return pullImage(
    store,
    { clock, dial: through },
    config,
    `${registry.host}/${name}`,
    credentials,
  );
};
const login = (username: string, password: string): Credentials => ({
  username,
  password,
  identityToken: "",
  registryToken: "",
});
const count = (pattern: RegExp) =>
  registry.requests.filter((request) => pattern.test(request)).length;

test("the image for this platform is chosen from an index, and its unpacked layers are shared with the next image", {
  skip,
}, async () => {
  const base = await createLayer(["bin/sh", "shell"]);
  const native = createTestImage([base, await createLayer(["app", "one"])], {
    Entrypoint: ["/app"],
    User: "7",
    StopSignal: "SIGQUIT",
  });
  const foreign = createTestImage([await createLayer(["x"])], {}, { architecture: "s390x" });
  for (const image of [native, foreign]) registry.push("web:part", image);

  const entry = (image: typeof native, architecture: string) => ({
    digest: computeDigest(image.manifest),
    size: image.manifest.length,
    platform: { os: "linux", architecture },
  });
  const index = JSON.stringify({
    manifests: [
      entry(foreign, "s390x"),
      entry(native, process.arch === "x64" ? "amd64" : process.arch),
    ],
  });
  registry.pushText("web:1", index);

  const image = await pull("web:1");
  assert.deepEqual(
    [image.id, image.repoDigest],
    [native.id, `${registry.host}/web@${computeDigest(index)}`],
  );
  assert.deepEqual(
    [image.config.entrypoint, image.config.user, image.config.stopSignal, image.sizeBytes],
    [["/app"], "7", "SIGQUIT", 8],
  );
  assert.equal(readFileSync(locate(store.listLayerDirs(image), "/bin/sh")!, "utf8"), "shell");

  const seen = count(/blobs/);
  await pull("web:1");
  assert.equal(count(/blobs/), seen, "an unchanged image costs one request");

  registry.push(
    "other:1",
    createTestImage([base, await createLayer(["app", "two"])], {}, { compress: zstdCompressSync }),
  );
  await pull("other:1");
  assert.equal(count(/blobs/), seen + 2, "its configuration and one layer");
  assert.equal(store.find(image.repoDigest)?.id, native.id);
});

test("concurrent pulls download each layer once", { skip }, async () => {
  registry.push(
    "busy:1",
    createTestImage([await createLayer(["a", "1"]), await createLayer(["b", "2"])]),
  );
  await Promise.all([1, 2, 3].map(() => pull("busy:1")));
  const layers = createTestImage([await createLayer(["a", "1"]), await createLayer(["b", "2"])])
    .manifest.match(/sha256:[0-9a-f]{64}/g)!
    .slice(1);
  for (const digest of layers) assert.equal(count(new RegExp(digest)), 1);
});

for (const kind of ["basic", "token"] as const) {
  test(`credentials by ${kind} come from a pull secret or from docker login`, {
    skip,
  }, async () => {
    registry.push("private:1", createTestImage([await createLayer(["a"])]));
    registry.login = { kind, user: "me:pass" };
    await assert.rejects(pull("private:1"), { message: /failed to authorize|pull access denied/ });
    await assert.rejects(pull("private:1", login("me", "wrong")), {
      message: /failed to authorize|pull access denied/,
    });
    await pull("private:1", login("me", "pass"));
    const auths = { [registry.host]: { auth: Buffer.from("me:pass").toString("base64") } };
    writeFileSync(join(dir, "config.json"), JSON.stringify({ auths }));
    await pull("private:1");
  });
}

test("a blob on another host is fetched without the registry's credentials", { skip }, async () => {
  const elsewhere = await startRegistry();
  const image = createTestImage([await createLayer(["a"])]);
  registry.push("cdn:1", image);
  elsewhere.push("cdn:1", image);
  registry.login = { kind: "token", user: "me:pass" };
  registry.misbehave = (request, response) => {
    if (!request.url!.includes("/blobs/") || !request.headers.authorization) return false;
    response.writeHead(307, { location: `http://${elsewhere.host}${request.url}` }).end();
    return true;
  };
  await pull("cdn:1", login("me", "pass"));
  elsewhere.close();
  assert.ok(elsewhere.requests.length >= 2);
  for (const request of elsewhere.requests) assert.match(request, /^GET \S+$/);
});

test("an interrupted download is resumed", { skip }, async () => {
  const noise = Buffer.from(Array.from({ length: 300_000 }, (_, i) => (i * i * 31) % 251));
  const image = createTestImage(
    [await createLayer(["noise", noise])],
    {},
    { compress: (data) => data },
  );
  registry.push("big:1", image);
  const [, digest = ""] = image.manifest.match(/sha256:[0-9a-f]{64}/g)!;
  const ranges: (string | undefined)[] = [];
  registry.misbehave = (request, response) => {
    if (!request.url!.endsWith(digest)) return false;
    ranges.push(request.headers.range);
    if (ranges.length > 1) return false;
    const blob = image.blobs.get(digest)!;
    response
      .writeHead(200, { "content-length": blob.length })
      .write(blob.subarray(0, 100_000), () => response.destroy());
    return true;
  };
  const pulled = await pull("big:1");
  assert.deepEqual(readFileSync(locate(store.listLayerDirs(pulled), "/noise")!), noise);
  assert.equal(ranges.length, 2);
  assert.match(ranges[1]!, /^bytes=[1-9]\d*-$/);
});

test("invalid registry responses cause clear errors and leave no layer behind", {
  skip,
}, async () => {
  const good = await createLayer(["a", "1"]);
  const image = createTestImage([good]);
  const blob = [...image.blobs.keys()].at(-1)!;
  const broken = (change: (data: Buffer) => Buffer) => ({
    ...image,
    blobs: new Map(image.blobs).set(blob, change(image.blobs.get(blob)!)),
  });

  registry.push(
    "wrong:1",
    broken((data) => Buffer.alloc(data.length)),
  );
  await assert.rejects(pull("wrong:1"), {
    message: /unexpected commit digest sha256:\w+, expected sha256:\w+: failed precondition/,
  });

  registry.push(
    "long:1",
    broken((data) => Buffer.concat([data, data])),
  );
  await assert.rejects(pull("long:1"), { message: /is larger than the \d+ bytes it should have/ });

  const lying = JSON.stringify({
    architecture: "",
    rootfs: { diff_ids: [computeDigest("other")] },
  });
  const config = { digest: computeDigest(lying), size: lying.length };
  const manifest = JSON.stringify({ ...JSON.parse(image.manifest), config });
  registry.push("lying:1", {
    ...image,
    manifest,
    blobs: new Map(image.blobs).set(config.digest, Buffer.from(lying)),
  });
  await assert.rejects(pull("lying:1"), { message: /wrong diff id sha256:/ });

  await assert.rejects(pull("none:1"), {
    kind: "not-found",
    message: `failed to pull and unpack image "${registry.host}/none:1": failed to resolve reference "${registry.host}/none:1": ${registry.host}/none:1: not found`,
  });
  assert.deepEqual(readdirSync(join(store.dir, "layers")), []);
});

test("a request is retried if the registry is busy", { skip }, async () => {
  registry.push("busy:2", createTestImage([await createLayer(["a"])]));
  let rejections = 2;
  registry.misbehave = (_request, response) => {
    if (rejections-- <= 0) return false;
    response.writeHead(503).end();
    return true;
  };
  await pull("busy:2");
});

test("a canceled pull closes its connections and opens no new ones", { skip }, async () => {
  registry.push("slow:1", createTestImage([await createLayer(["a"])]));
  const requested = Promise.withResolvers<void>();
  const closed = Promise.withResolvers<void>();
  registry.misbehave = (request, response) => {
    if (!request.url!.includes("/blobs/")) return false;
    response.writeHead(200, { "content-length": 1000 }).write("the rest never comes");
    response.on("close", closed.resolve);
    requested.resolve();
    return true;
  };
  const end = new AbortController();
  const pulled = pull("slow:1", undefined, untilAborted(dial, end.signal));
  await requested.promise;
  end.abort();
  await assert.rejects(pulled, { message: /context canceled$/ });
  await closed.promise;
  assert.equal(count(/blobs/), 1);
});

test("another process pulls for one that can only read the store, and respects its uses", {
  skip,
}, async (t) => {
  registry.push("far:1", createTestImage([await createLayer(["a"])]));
  const socket = join(dir, "images.sock");
  const config = {
    registriesFile: join(dir, "none"),
    dockerConfigFile: join(dir, "none"),
    arch: process.arch,
    collection: { highPercent: 101, lowPercent: 100, minUnusedMs: 0 },
  };
  const server = serveStoreWriter(
    createStoreWriter(store, { clock, log: silentLogger, dial }, config),
  );
  await once(server.listen(socket), "listening");
  t.after(() => server.close());
  const writer = connectStoreWriter(socket);
  const pullRemotely = (name: string) =>
    writer.pull(`${registry.host}/${name}`, undefined, new AbortController().signal);

  await assert.rejects(pullRemotely("missing:1"), { name: "ImageError", kind: "not-found" });
  const image = await pullRemotely("far:1");

  const usesDir = join(dir, "uses-of-node");
  const reader = new ImageStore(store.dir, clock, usesDir);
  store.addReader(usesDir, dir);
  assert.ok(reader.use("c1", image, "/only/on/the/node"));
  await writer.remove(image.name);
  assert.deepEqual([store.find(image.name), store.isComplete(image)], [undefined, true]);

  reader.release("c1");
  await store.collect();
  assert.ok(!store.isComplete(image));
});

test("images in use are kept, and others are removed, least recently used first, until enough space is free", {
  skip,
}, async () => {
  const base = await createLayer(["base", "x"]);
  for (const name of ["one", "two", "three"]) {
    registry.push(`${name}:1`, createTestImage([base, await createLayer([name, name])]));
  }
  const one = await pull("one:1");
  const two = await pull("two:1");
  const three = await pull("three:1");
  assert.ok(store.use("c1", one, dir));
  let used = 90;
  const rules = { highPercent: 85, lowPercent: 80, minUnusedMs: -1 };
  assert.deepEqual(await collectByDiskUse(store, clock, rules, () => (used -= 4)), [two.name]);
  assert.deepEqual(
    [store.find(two.name), store.isComplete(one), store.isComplete(three)],
    [undefined, true, true],
  );
  store.remove(one.name);
  await store.collect();
  assert.ok(store.isComplete(one), "its container still runs");
  assert.equal(store.use("c2", two, dir), false);
  store.release("c1");
  assert.deepEqual((await prune(store)).names, [three.name]);
  assert.ok(!existsSync(join(store.dir, "layers", one.stack[0]!)));
  assert.deepEqual(readdirSync(join(store.dir, "layers")), []);
});

test("a mirror can rewrite image names, and the configuration for * applies to all registries", {
  skip,
}, async () => {
  registry.push("proxy/hub/library/web:1", createTestImage([await createLayer(["a"])]));
  registry.login = { kind: "basic", user: "me:word" };
  const file = (endpoint: string, rewrite: string) => `
mirrors: { hub.example: { endpoint: ["${endpoint}"], rewrite: { ${rewrite} } } }
configs: { "*": { auth: { username: me, password: word } } }`;
  const config = {
    registriesFile: join(dir, "registries.yaml"),
    dockerConfigFile: "",
    arch: process.arch,
  };
  for (const text of [
    file(`http://${registry.host}`, '"^web$": "proxy/hub/library/web"'),
    file(`http://${registry.host}/v2/proxy`, '"^(.*)$": "hub/library/$1"'),
  ]) {
    writeFileSync(config.registriesFile, text);
    assert.equal(
      (await pullImage(store, { clock, dial }, config, "hub.example/web:1")).name,
      "hub.example/web:1",
    );
    assert.match(registry.requests.at(-1)!, /\/v2\/proxy\/hub\/library\/web\//);
  }
});

test("six nodes that pull an image download it once, and a moved tag is downloaded again", {
  skip,
}, async (t) => {
  const config = { registriesFile: "", dockerConfigFile: "", arch: process.arch };
  const collection = { ...DEFAULT_IMAGE_GC_POLICY, highPercent: 100 };
  const deps = { clock, log: silentLogger, dial };
  const writer = createStoreWriter(store, deps, { ...config, collection });
  t.after(() => writer.close());
  const pullOnSixNodes = async () => {
    const pulls = Array.from({ length: 6 }, () =>
      writer.pull(`${registry.host}/shared:1`, undefined, t.signal),
    );
    return [...new Set((await Promise.all(pulls)).map(({ id }) => id))];
  };

  for (const [index, content] of ["first", "second"].entries()) {
    const image = createTestImage([await createLayer(["app", content])]);
    registry.push("shared:1", image);
    assert.deepEqual(await pullOnSixNodes(), [image.id]);
    assert.equal(count(/^GET .*\/manifests\//), index + 1);
    assert.equal(count(/^GET .*\/blobs\//), 2 * (index + 1), "one layer and one configuration");
  }
});
