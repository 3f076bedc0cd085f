import assert from "node:assert/strict";
import { test } from "node:test";
import { checkConflicts } from "./conflicts.ts";
import { getProxyMode } from "./proxy-mode.ts";
import { createSpec, parseUp } from "./testing/up.ts";

const parseMode = (fields: string): string => getProxyMode(createSpec({}, fields));

test("a cluster file sets the proxy mode by a field or a flag, which must agree", () => {
  const flag = "flags: {kubeProxy: {proxy-mode: nftables}}";
  assert.equal(parseMode(""), "userspace");
  assert.equal(parseMode(flag), "nftables");
  assert.equal(parseMode("networking: {kubeProxyMode: nftables}"), "nftables");
  assert.throws(() => parseMode(`${flag}\nnetworking: {kubeProxyMode: userspace}`), /conflicts/);
});

test("upstream's kube-proxy has no userspace mode", () => {
  const release = { version: "1.34.3", etcdVersion: "3.6.5", directory: "/bin" };
  const spec = { ...createSpec({}), upstream: { sources: [], release } };
  assert.equal(getProxyMode(spec), "nftables");
  assert.throws(
    () => checkConflicts(parseUp({ proxyMode: "userspace" }), { current: spec }),
    /--proxy-mode userspace can't be combined with --upstream/,
  );
});
