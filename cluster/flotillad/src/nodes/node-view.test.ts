import assert from "node:assert/strict";
import { lstatSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { clusterLayout } from "@flotilla/cluster-spec";
import { hostPathMappings, writeNodeView } from "./node-view.ts";

test("the host's entries of /etc are linked, unless the node has its own or the host no longer has them", (t) => {
  const state = mkdtempSync(join(tmpdir(), "flotilla-node-view-"));
  t.after(() => rmSync(state, { recursive: true }));
  const view = { paths: clusterLayout(state).node("cp1"), required: [state], usesDocker: false };
  const etc = (name: string) => join(view.paths.root, "etc", name);
  const find = (name: string) => lstatSync(etc(name), { throwIfNoEntry: false });
  writeNodeView(view);
  assert.ok(find("passwd")?.isSymbolicLink());
  assert.equal(find("hosts"), undefined);

  rmSync(etc("passwd"));
  writeFileSync(etc("passwd"), "edited");
  symlinkSync("/run/host/etc/no-such-file", etc("no-such-file"));
  writeNodeView(view);
  assert.equal(readFileSync(etc("passwd"), "utf8"), "edited");
  assert.equal(find("no-such-file"), undefined);
});

test("hostPath volumes in kubeadm's directories are the node's", () => {
  const mappings = hostPathMappings({
    paths: clusterLayout("/s").node("cp1"),
    required: [],
    usesDocker: false,
  });
  for (const path of ["/etc/kubernetes", "/var/lib", "/var/log"])
    assert.equal(mappings[path], `/s/nodes/cp1${path}`);
  assert.equal(mappings["/etc"], undefined);
});
