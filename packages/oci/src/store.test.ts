import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import type { Unpacked } from "./layer.ts";
import type { ImageConfig } from "./manifest.ts";
import { namesIn } from "./stack.ts";
import { ImageStore } from "./store.ts";
import { killedAt } from "./testing/crash-injection.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
const dir = mkdtempSync(join(tmpdir(), "flotilla-store-"));
after(() => rmSync(dir, { recursive: true, force: true }));
const clock = new FakeClock();
let stores = 0;
const newStore = () => new ImageStore(join(dir, String(stores++)), clock);
const digest = (letter: string) => `sha256:${letter.repeat(64)}`;

/**
 * Adds an image with two layers. The upper one hides the lower one's contents of the directory "a".
 */
async function add(store: ImageStore): Promise<void> {
  const layer = (names: string[], opaque: string[]) => async (dir: string) => {
    mkdirSync(join(dir, "a"));
    for (const name of names) writeFileSync(join(dir, "a", name), "");
    return { sizeBytes: 1, opaque } satisfies Unpacked;
  };
  const release = await store.holdLayers();
  try {
    await store.ensureLayer(digest("1"), layer(["one", "two"], []));
    await store.ensureLayer(digest("2"), layer(["new"], ["/a"]));
    const config = { diffIds: [digest("1"), digest("2")] } as ImageConfig;
    store.save({
      name: "app:1",
      id: digest("3"),
      repoDigest: "",
      config,
      ...store.buildStack(config.diffIds),
    });
  } finally {
    await release?.();
  }
}

/** Checks that an image listed by the store has all of its files. */
function check(store: ImageStore, when: string): void {
  const found = store.find("app:1");
  if (!found || !store.isComplete(found)) return;
  const layers = store.listLayerDirs(found);
  assert.deepEqual(
    [layers.length, namesIn(layers, "/a"), namesIn(layers.slice(-1), "/a")],
    [3, ["new"], ["one", "two"]],
    when,
  );
}

test("adding or removing an image is crash-safe at every step: no broken layer is used, and nothing leaks", {
  skip,
}, async () => {
  for (const operation of ["add", "remove"] as const) {
    for (let step = 0, complete = false; !complete; step++) {
      const store = newStore();
      if (operation === "remove") await add(store);
      complete = await killedAt(step, () =>
        operation === "add" ? add(store) : store.removeNamed("app:1"),
      );
      check(store, `${operation}, killed before step ${step}`);
      await add(store);
      assert.ok(store.isComplete(store.find("app:1")!));
      check(store, `added again, after ${operation} was killed before step ${step}`);
      clock.advance(25 * 60 * 60 * 1000);
      await store.removeNamed("app:1");
      const left = ["layers", "images"].flatMap((kind) => readdirSync(join(store.dir, kind)));
      assert.deepEqual(left, [], `${operation}, killed before step ${step}`);
    }
  }
});

test("garbage collection removes archives that a killed process was loading, and makes the layers private", {
  skip,
}, async () => {
  const store = newStore();
  mkdirSync(join(store.dir, "load-abc/blobs"), { recursive: true });
  await store.collect();
  assert.deepEqual(readdirSync(store.dir).sort(), ["layers", "locks"]);
  assert.equal(statSync(join(store.dir, "layers")).mode & 0o777, 0o700);
});

test("layers aren't collected because of an I/O error", async () => {
  const root = join(dir, "unreadable");
  const store = new ImageStore(root, clock);
  await store.ensureLayer(digest("1"), async () => ({ sizeBytes: 1, opaque: [] }));
  const config = { diffIds: [digest("1")] } as ImageConfig;
  store.save({
    name: "app:1",
    id: digest("3"),
    repoDigest: "",
    config,
    ...store.buildStack(config.diffIds),
  });
  // A symlink to itself fails with ELOOP, even for root.
  const container = join(dir, "container");
  symlinkSync(container, container);
  assert.ok(store.use("c0", store.find("app:1")!, container));
  const record = join(root, "images", readdirSync(join(root, "images"))[0]!);
  rmSync(record);
  await store.collect();
  assert.ok(store.hasLayer(digest("1")), "the container may still exist");
  store.release("c0");
  symlinkSync(record, record);
  await assert.rejects(store.collect(), { code: "ELOOP" });
  assert.ok(store.hasLayer(digest("1")), "the image may still exist");
});
