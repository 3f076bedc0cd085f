import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { test } from "node:test";
import { useDesktopNft } from "@flotilla/testing/desktop-kernel.ts";
import { PROBE_SCRIPT } from "./kernel-features.ts";

const canProbe =
  process.getuid?.() === 0 && spawnSync("unshare", ["--net", "nft", "list", "tables"]).status === 0;
const skip = canProbe ? false : "needs root, nft and network namespaces";

/** Runs the probes after the shell commands in `prepare`, and returns the missing features. */
function probe(prepare = ""): string[] {
  const command = ["--net", "--mount", "sh", "-c", `${prepare}\n${PROBE_SCRIPT}`];
  const output = execFileSync("unshare", command, { encoding: "utf8", stdio: "pipe" });
  return output.split("\n").filter(Boolean).sort();
}

test("on Docker Desktop, only upstream's kube-proxy lacks a feature", { skip }, () => {
  using _nft = useDesktopNft();
  assert.deepEqual(probe(), ["upstreamProxy"]);
});

test("a feature is missing if its fallback is too", { skip }, () => {
  using _nft = useDesktopNft();
  const withoutFallbacks = `
    tc() { false; }
    iptables() { false; }
    [ ! -e /proc/sys/net/bridge ] || mount -t tmpfs none /proc/sys/net/bridge`;
  assert.deepEqual(probe(withoutFallbacks), [
    "bridgeFiltering",
    "diversion",
    "dockerNetworks",
    "upstreamProxy",
  ]);
});
