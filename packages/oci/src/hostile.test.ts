// Images that try to break out while they are pulled and unpacked. Those that attack when a
// container starts are in services/container-runtime/src/testing/hostile-pods.ts.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, test } from "node:test";
import type { Clock } from "@flotilla/base";
import { type Dial, dialDirectly } from "./dial.ts";
import { unpackLayer } from "./layer.ts";
import { readProxies } from "./proxy.ts";
import { pullImage } from "./pull.ts";
import { ImageStore } from "./store.ts";
import { HOSTILE_LAYERS } from "./testing/hostile-layers.ts";
import { HOSTILE_REGISTRIES, LOOPBACK, OTHER, REGISTRY } from "./testing/hostile-registries.ts";
import { createLayer, createTestImage } from "./testing/images.ts";
import { startRegistry } from "./testing/registry.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
/** A clock whose timers fire immediately, so that retries don't wait. */
const instantClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimeout(fn) {
    const timer = setImmediate(fn);
    return { cancel: () => clearImmediate(timer) };
  },
  setInterval: () => ({ cancel: () => {} }),
};
let dir: string;
let outside: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-hostile-"));
  outside = join(dir, "outside");
  mkdirSync(join(dir, "layer"));
  mkdirSync(join(outside, "dir"), { recursive: true });
  writeFileSync(join(outside, "victim"), "safe", { mode: 0o600 });
  writeFileSync(join(outside, "program"), "safe", { mode: 0o755 });
  chmodSync(join(outside, "dir"), 0o700);
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/**
 * Lists all files under a directory without following symlinks, unlike Node's recursive readdir.
 */
function filesIn(dir: string): string[] {
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    const path = join(dir, entry.name);
    return entry.isDirectory() ? [path, ...filesIn(path)] : [path];
  });
}

/** Describes everything outside of the layer. */
function stateOutsideLayer(): unknown {
  const fileStats = [outside, ...filesIn(outside)].map((name) => {
    const { mode, uid, gid, nlink, ctimeMs, size } = lstatSync(name);
    return { name, mode, uid, gid, nlink, ctimeMs, size };
  });
  return {
    siblings: readdirSync(dir).sort(),
    fileStats,
    capabilities: spawnSync("getcap", ["-r", outside], { encoding: "utf8" }).stdout,
  };
}

for (const { name, entries, refused, shows } of HOSTILE_LAYERS) {
  test(`a layer can't escape its directory: ${name}`, { skip }, async () => {
    const before = stateOutsideLayer();
    const archive = await createLayer(...entries(outside));
    const unpacking = unpackLayer(Readable.from([archive]), join(dir, "layer"));
    if (refused) {
      await assert.rejects(unpacking, refused);
    } else {
      await unpacking;
    }
    assert.deepEqual(stateOutsideLayer(), before);
    for (const [path, text] of Object.entries(shows ?? {})) {
      assert.equal(readFileSync(join(dir, "layer", path), "utf8"), text);
    }
    const devices = filesIn(join(dir, "layer")).filter((path) => {
      const stats = lstatSync(path);
      return stats.isBlockDevice() || (stats.isCharacterDevice() && stats.rdev !== 0);
    });
    assert.deepEqual(devices, []);
  });
}

for (const { name, misbehave, refused } of HOSTILE_REGISTRIES) {
  test(`a registry gets neither passwords nor local requests: ${name}`, { skip }, async () => {
    const registry = await startRegistry();
    const image = createTestImage([await createLayer(["app", "text"])]);
    registry.push("app:1", image);
    registry.misbehave = (request, response) => misbehave(request, response, image);

    const hosts = new Set<string>();
    const dial: Dial = async (host, _port, secure) => {
      hosts.add(host);
      const [address, port] = registry.host.split(":");
      const connection = await dialDirectly(readProxies({}))(address!, Number(port), secure);
      if (host !== LOOPBACK) connection.peerAddress = "192.0.2.1";
      return connection;
    };

    const registriesFile = join(dir, "registries.yaml");
    writeFileSync(registriesFile, `mirrors: {${REGISTRY}: {endpoint: ["http://${REGISTRY}"]}}`);
    const config = {
      registriesFile,
      dockerConfigFile: join(dir, "config.json"),
      arch: process.arch,
    };
    const secret = { username: "me", password: "secret", identityToken: "", registryToken: "" };
    const store = new ImageStore(join(dir, "store"), instantClock);

    await assert.rejects(
      pullImage(store, { clock: instantClock, dial }, config, `${REGISTRY}/app:1`, secret),
      refused,
    );
    registry.close();

    assert.deepEqual(
      [...hosts].filter((host) => ![REGISTRY, OTHER, LOOPBACK].includes(host)),
      [],
    );
    assert.doesNotMatch(registry.requests.join("\n"), /Basic/);
    assert.deepEqual(store.list(), []);
  });
}
