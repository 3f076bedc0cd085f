import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import type { Layout, NodeLayout } from "@flotilla/cluster-spec";
import { createClusterCas } from "@flotilla/pki";
import { loadCas } from "./ca.ts";
import { writeNodeCredentials } from "./node-files.ts";

const env = { nowMs: Date.UTC(2026, 0, 1), random: seededRandom(1) };

test("a cluster created before API aggregation gets the missing certificates and keeps the existing ones", (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-pki-"));
  t.after(() => rmSync(root, { recursive: true }));
  const layout = { pki: join(root, "pki") } as Layout;
  const { frontProxyCa: _, ...old } = createClusterCas(env);
  mkdirSync(layout.pki);
  writeFileSync(join(layout.pki, "cas.json"), JSON.stringify(old));
  const cas = loadCas(layout, env);
  assert.equal(cas.ca.cert, old.ca.cert);
  assert.equal(loadCas(layout, env).frontProxyCa.cert, cas.frontProxyCa.cert, "made once");

  const node = {
    kubernetes: join(root, "kubernetes"),
    pki: join(root, "kubernetes/pki"),
  } as NodeLayout;
  mkdirSync(node.pki, { recursive: true });
  writeFileSync(join(node.kubernetes, "kubelet.conf"), "as it was");
  const spec = { name: "cp1", role: "control-plane" } as never;
  writeNodeCredentials({ spec: {} as never, node: spec, layout: node, cas, env });
  assert.ok(existsSync(join(node.pki, "front-proxy-client.key")));
  assert.equal(readFileSync(join(node.kubernetes, "kubelet.conf"), "utf8"), "as it was");
});
