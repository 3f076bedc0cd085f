import assert from "node:assert/strict";
import { test } from "node:test";
import { parseClusterFile } from "./cluster-file.ts";
import { getProxyMode, withProxyMode } from "./proxy-mode.ts";
import { type ClusterSpec, validateSpec, withNode } from "./spec.ts";

function parseMode(fields: string): string {
  const text = `kind: Cluster\napiVersion: flotilla.dev/v1alpha1\n${fields}`;
  return getProxyMode({ flags: parseClusterFile(text, "/").flags });
}

test("a cluster file sets the proxy mode by a field or a flag, which must agree", () => {
  const flag = "flags: {kubeProxy: {proxy-mode: nftables}}";
  assert.equal(parseMode(""), "userspace");
  assert.equal(parseMode(flag), "nftables");
  assert.equal(parseMode("networking: {kubeProxyMode: nftables}"), "nftables");
  assert.throws(() => parseMode(`${flag}\nnetworking: {kubeProxyMode: userspace}`), /conflicts/);
});

test("upstream's kube-proxy has no userspace mode", () => {
  const nodes = withNode([], "control-plane");
  const spec = { name: "a", nodes, upstream: { release: {} } } as ClusterSpec;
  assert.equal(getProxyMode(spec), "nftables");
  assert.throws(
    () => validateSpec({ ...spec, flags: withProxyMode({}, "userspace") }),
    /--proxy-mode userspace needs Flotilla's own components/,
  );
});
