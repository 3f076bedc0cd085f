import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { activeShortcuts, failoverArgs, SHORTCUTS } from "./failover.ts";

const cloud = { region: "eu", zones: ["a"], nodeGroups: [] };

test("no shortcut is on by default, and fast failover turns on those of the cluster's components", () => {
  assert.deepEqual(activeShortcuts({ failover: "default", cloud }), []);
  const off = (on: string[]) =>
    SHORTCUTS.map(({ name }) => name).filter((name) => !on.includes(name));
  assert.deepEqual(off(activeShortcuts({ failover: "fast" })), [
    "short-autoscaler-delays",
    "short-cluster-timeouts",
  ]);
  assert.deepEqual(off(activeShortcuts({ failover: "fast", cloud })), ["short-cluster-timeouts"]);
  assert.deepEqual(off(activeShortcuts({ failover: "fast", federation: true })), [
    "endpoint-retry",
    "short-proxy-sync",
    "short-autoscaler-delays",
  ]);
});

test("the user's flags turn single shortcuts on and off", () => {
  const flags = {
    etcd: { "experimental-early-election": "true" },
    kubelet: { "max-container-restart-period": "1s", "node-lease-duration-seconds": "60" },
    "kube-scheduler": { "leader-elect-lease-duration": "1m" },
  };
  assert.deepEqual(activeShortcuts({ failover: "default", flags }), [
    "early-election",
    "short-restart-backoff",
  ]);
  assert.ok(
    !activeShortcuts({
      failover: "fast",
      flags: { "kube-proxy": { "endpoint-retry": "false" } },
    }).includes("endpoint-retry"),
  );
});

test("upstream's components and the nftables mode get no flags for shortcuts, and none is reported for them", () => {
  const release = { version: "1.34.3", etcdVersion: "3.6.5", directory: "/bin" };
  const upstream = { sources: [], release };
  const spec = { failover: "fast", upstream } as const;
  assert.deepEqual([...failoverArgs(spec, "etcd"), ...failoverArgs(spec, "kube-proxy")], []);
  assert.equal(activeShortcuts(spec)[0], "early-watch-termination");

  const flags = { "kube-proxy": { "proxy-mode": "nftables" } };
  assert.ok(!activeShortcuts({ failover: "fast", flags }).includes("endpoint-retry"));
});

test("the guide describes every shortcut with its flags", () => {
  const rows = readFileSync(
    new URL("../../../docs/guides/failover.md", import.meta.url),
    "utf8",
  ).split("\n");
  for (const { name, effect, flags } of SHORTCUTS) {
    const row = rows.find((line) => line.startsWith(`| \`${name}\` | ${effect} |`));
    assert.ok(row, `${name} is missing, or has another description`);
    for (const [flag, [, fast]] of Object.values(flags).flatMap((values) =>
      Object.entries(values),
    )) {
      assert.ok(row.includes(`\`--${flag}=${fast}\``), `${name}: ${flag}`);
    }
  }
});
