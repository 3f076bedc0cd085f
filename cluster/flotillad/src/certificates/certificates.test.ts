import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { DEFAULT_NETWORK, nodeLayout } from "@flotilla/cluster-spec";
import { createClusterCas } from "@flotilla/pki";
import { writeNodeCredentials } from "./node-files.ts";

const env = { nowMs: Date.UTC(2026, 0, 1), random: seededRandom(1) };

test("a node gets missing credentials back only on request, and keeps all others", (t) => {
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
  const input = { spec: spec as never, node, layout, cas: createClusterCas(env), env };
  const at = (name: string) => join(layout.kubernetes, name);

  writeNodeCredentials(input, false);
  writeFileSync(at("admin.conf"), "edited");
  rmSync(at("pki/apiserver.crt"));
  writeNodeCredentials(input, false);
  assert.equal(existsSync(at("pki/apiserver.crt")), false);
  writeNodeCredentials(input, true);
  assert.equal(existsSync(at("pki/apiserver.crt")), true);

  rmSync(at("kubelet.conf"));
  writeNodeCredentials(input, false);
  assert.equal(existsSync(at("kubelet.conf")), true);
  assert.equal(readFileSync(at("admin.conf"), "utf8"), "edited");
});
