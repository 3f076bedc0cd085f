// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { serveLayout, writeLayout } from "./layout.ts";

test("a registry serves the images in a directory, and images share layers", async () => {
  const home = mkdtempSync(join(tmpdir(), "layout-test-"));
  const dir = join(home, "cache/images");
  const layer = {
    fill(root: string) {
      mkdirSync(join(root, "etc"));
      writeFileSync(join(root, "etc/name"), "shared\n");
    },
  };
  await writeLayout(
    [
      { name: "e2e-test-images/one:1", layers: [layer], config: { Cmd: ["one"] } },
      {
        name: "two:2",
        layers: [layer, { fill: (root) => writeFileSync(join(root, "two"), "2") }],
        config: {},
      },
    ],
    dir,
  );

  const registry = await serveLayout(dir, 0);
  try {
    const get = (path: string) => fetch(`http://${registry.host}/v2/${path}`);
    const json = async (path: string): Promise<any> => (await get(path)).json();

    const one = await json("e2e-test-images/one/manifests/1");
    const two = await json("two/manifests/2");
    assert.equal(two.layers.length, 2);
    assert.deepEqual(two.layers[0], one.layers[0]);

    const blob = await get(`two/blobs/${one.layers[0].digest}`);
    assert.equal(Number(blob.headers.get("content-length")), one.layers[0].size);
    assert.match(
      Buffer.from(await blob.arrayBuffer()).toString("latin1"),
      /\.\/etc\/name[\s\S]*shared\n/,
    );

    const config = await json(`e2e-test-images/one/blobs/${one.config.digest}`);
    assert.deepEqual(
      [config.config, config.rootfs.diff_ids],
      [{ Cmd: ["one"] }, [one.layers[0].digest]],
    );
    assert.equal((await get("none/manifests/1")).status, 404);
  } finally {
    registry.close();
    rmSync(home, { recursive: true });
  }
});
