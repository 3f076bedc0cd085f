import assert from "node:assert/strict";
import { test } from "node:test";
import { capabilityText } from "./capabilities.ts";
import { parseChallenges } from "./challenge.ts";
import { classifyEntry, pathInside } from "./layer-rules.ts";
import { choosePlatform, getPlatform, parseImageConfig, parseManifest } from "./manifest.ts";
import { proxyFor } from "./proxy.ts";
import { canonicalName, fullName, parseImageReference } from "./reference.ts";
import { getEndpoints, parseRegistries } from "./registries.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;

test("different spellings of an image's name lead to the same name", () => {
  for (const [given, name, full] of [
    ["nginx", "nginx:latest", "docker.io/library/nginx:latest"],
    ["docker.io/library/nginx:1", "nginx:1", "docker.io/library/nginx:1"],
    ["localhost:5000/a/b", "localhost:5000/a/b:latest", "localhost:5000/a/b:latest"],
    [`a/b:1@${DIGEST}`, `a/b@${DIGEST}`, `docker.io/a/b:1@${DIGEST}`],
  ] as const) {
    assert.deepEqual([canonicalName(given), fullName(parseImageReference(given)!)], [name, full]);
  }
});

test("a header can have several challenges and quoted commas", () => {
  const header =
    'Bearer realm="https://auth.example/token",service="a \\"b\\"",scope="repository:x:pull,push", Basic realm="x"';
  assert.deepEqual(parseChallenges(header), [
    {
      scheme: "bearer",
      parameters: {
        realm: "https://auth.example/token",
        service: 'a "b"',
        scope: "repository:x:pull,push",
      },
    },
    { scheme: "basic", parameters: { realm: "x" } },
  ]);
  assert.deepEqual(parseChallenges("Negotiate"), [{ scheme: "negotiate", parameters: {} }]);
  assert.deepEqual(parseChallenges('="x'), []);
});

test("paths in a layer stay inside of the image, and whiteouts are recognized", () => {
  for (const [name, role] of [
    ["./usr//bin/", { kind: "file", path: "/usr/bin" }],
    ["/etc/passwd", { kind: "file", path: "/etc/passwd" }],
    ["a/../b", { kind: "file", path: "/b" }],
    ["a/.wh.b", { kind: "whiteout", path: "/a/b" }],
    [".wh.b", { kind: "whiteout", path: "/b" }],
    ["a/b/.wh..wh..opq", { kind: "opaque", dir: "/a/b" }],
    [".wh..wh..opq", { kind: "opaque", dir: "/" }],
    [".wh..wh.plnk", { kind: "ignored" }],
  ] as const) {
    assert.deepEqual(classifyEntry(name), role, name);
  }
  for (const name of ["../x", "a/../../x", "a/.wh...", "a/.wh.."]) {
    assert.throws(() => classifyEntry(name), /outside of the image|invalid whiteout/, name);
  }
  assert.throws(() => pathInside("x".repeat(256)), /not a valid path/);
});

test("the lowest variant for the host's platform is chosen from an index", () => {
  const entry = (architecture: string, variant = "", os = "linux") => ({
    digest: DIGEST,
    size: 1,
    platform: { os, architecture, variant },
  });
  const manifests = [
    entry("arm64", "v8"),
    entry("unknown", "", "unknown"),
    entry("amd64", "v3"),
    entry("amd64"),
    entry("amd64", "", "windows"),
  ];
  assert.equal(choosePlatform(manifests, getPlatform("x64")), manifests[3]);
  assert.equal(choosePlatform(manifests, getPlatform("arm64")), manifests[0]);
  assert.throws(
    () => choosePlatform(manifests, getPlatform("s390x")),
    /no match for platform in manifest: not found \(wanted linux\/s390x\)/,
  );
});

test("an invalid manifest is rejected with the reason", () => {
  const layer = { digest: DIGEST, size: 1 };
  const refused = (json: unknown, why: RegExp) =>
    assert.throws(() => parseManifest(typeof json === "string" ? json : JSON.stringify(json)), why);
  refused("<html>", /not a JSON object/);
  refused({ schemaVersion: 1 }, /schema 1/);
  refused({ layers: [], config: { digest: "md5:1", size: 1 } }, /not by a sha256 digest/);
  refused(
    { layers: [{ digest: "sha256:../../x", size: 1 }], config: layer },
    /not by a sha256 digest/,
  );
  refused({ layers: [{ ...layer, size: -1 }], config: layer }, /no size/);
  refused({ layers: Array(128).fill(layer), config: layer }, /max depth exceeded/);
  assert.throws(
    () => parseImageConfig(JSON.stringify({ rootfs: { diff_ids: ["x"] } })),
    /no list of its layers/,
  );
});

test("mirrors come before the registry, and plain HTTP is only used if configured or on localhost", () => {
  const config = parseRegistries(`
mirrors:
  docker.io: { endpoint: ["https://mirror.example/hub/"] }
  reg.example:5000: { endpoint: ["http://reg.example:5000"] }
configs:
  mirror.example: { auth: { username: m, password: p } }
`);
  const explicit = { username: "me", password: "secret", identityToken: "", registryToken: "" };
  const seen = (registry: string) =>
    getEndpoints(registry, config, explicit).map(({ url, credentials }) => [
      url,
      credentials?.username,
    ]);

  assert.deepEqual(seen("docker.io"), [["https://mirror.example/hub", "m"], ["https://registry-1.docker.io", "me"]]); // biome-ignore format: a table
  assert.deepEqual(seen("reg.example:5000"), [["http://reg.example:5000", "me"]]);
  assert.deepEqual(seen("localhost:5000"), [["https://localhost:5000", "me"], ["http://localhost:5000", "me"]]); // biome-ignore format: a table
  assert.deepEqual(seen("ghcr.io"), [["https://ghcr.io", "me"]]);

  assert.throws(() => parseRegistries("mirors: {}"), /unknown field "mirors"/);
  const noScheme = parseRegistries("mirrors: { a: { endpoint: ['b:5000/v2'] } }");
  assert.equal(getEndpoints("a", noScheme, undefined)[0]?.url, "https://b:5000/v2");

  assert.throws(
    () => parseRegistries("mirrors: { a: { endpoint: ['ftp://b'] } }"),
    /"ftp:..b" is not a URL/,
  );
  assert.throws(
    () => parseRegistries("mirrors: { a: { rewrites: {} } }"),
    /unknown field "rewrites" in mirrors.a/,
  );
  assert.throws(
    () => parseRegistries("configs: { a: { username: me } }"),
    /unknown field "username" in configs.a/,
  );
});

test("a proxy is used, except for the hosts in NO_PROXY", () => {
  const proxies = {
    https: "http://p:1",
    http: "q:2",
    no: "example.com,.sub.org,10.0.0.0/8,host:8443,192.168.0.1",
  };
  for (const [host, port, secure, proxy] of [
    ["registry-1.docker.io", 443, true, "http://p:1"],
    ["plain.io", 80, false, "http://q:2"],
    ["example.com", 443, true, undefined],
    ["a.example.com", 443, true, undefined],
    ["notexample.com", 443, true, "http://p:1"],
    ["sub.org", 443, true, "http://p:1"],
    ["a.sub.org", 443, true, undefined],
    ["10.1.2.3", 443, true, undefined],
    ["11.1.2.3", 443, true, "http://p:1"],
    ["host", 8443, true, undefined],
    ["host", 443, true, "http://p:1"],
    ["localhost", 5000, false, undefined],
  ] as const) {
    assert.equal(proxyFor(host, port, secure, proxies)?.origin, proxy, `${host}:${port}`);
  }
});

test("file capabilities are translated to setcap notation", () => {
  const attribute = Buffer.alloc(20);
  attribute.writeUInt32LE(0x02000001, 0);
  attribute.writeUInt32LE((1 << 10) | (1 << 13), 4);
  attribute.writeUInt32LE(1 << 6, 12);
  assert.equal(capabilityText(attribute), "10,13,38+ep");
  assert.equal(capabilityText(Buffer.from("x")), undefined);
});
