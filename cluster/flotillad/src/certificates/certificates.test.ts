import assert from "node:assert/strict";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isWithin, seededRandom } from "@flotilla/base";
import { DEFAULT_NETWORK, nodeLayout } from "@flotilla/cluster-spec";
import { createClusterCas } from "@flotilla/pki";
import { credentialFiles, writeNodeCredentials } from "./node-files.ts";

const env = { nowMs: Date.UTC(2026, 0, 1), random: seededRandom(1) };

function setUpNode(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "flotilla-pki-"));
  t.after(() => rmSync(root, { recursive: true }));
  const layout = nodeLayout(root);
  const node = { name: "cp1", role: "control-plane", address: "172.30.0.11" } as const;
  const spec = {
    name: "test",
    nodes: [node],
    network: DEFAULT_NETWORK,
    loadBalancer: "172.30.0.1",
  };
  const input = { spec: spec as never, node, cas: createClusterCas(env), env };
  const at = (name: string) => join(layout.kubernetes, name);
  return { layout, input, at };
}

test("a node gets missing credentials back only on request, and keeps all others", (t) => {
  const { layout, input, at } = setUpNode(t);

  writeNodeCredentials(layout, input, { restore: false });
  writeFileSync(at("admin.conf"), "edited");
  rmSync(at("pki/apiserver.crt"));
  writeNodeCredentials(layout, input, { restore: false });
  assert.equal(existsSync(at("pki/apiserver.crt")), false);
  writeNodeCredentials(layout, input, { restore: true });
  assert.equal(existsSync(at("pki/apiserver.crt")), true);

  rmSync(at("kubelet.conf"));
  writeNodeCredentials(layout, input, { restore: false });
  assert.equal(existsSync(at("kubelet.conf")), true);
  assert.equal(readFileSync(at("admin.conf"), "utf8"), "edited");
});

test("only the owner can read a node's keys, and exports know all of its credentials", (t) => {
  const { layout, input, at } = setUpNode(t);
  writeNodeCredentials(layout, input, { restore: false });

  const files = readdirSync(layout.root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  assert.ok(files.includes(at("pki/front-proxy-ca.key")));
  for (const file of files) {
    assert.ok(
      credentialFiles(layout).some((path) => isWithin(file, path)),
      file,
    );
    if (!/\.(crt|pub)$/.test(file)) assert.equal(statSync(file).mode & 0o777, 0o600, file);
  }
});
