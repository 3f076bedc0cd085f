import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { HIDE_BRIDGE_NETFILTER } from "../testing/pod-network.ts";

const SCRIPT_PATH = fileURLToPath(new URL("../testing/network-policy.ts", import.meta.url));
const canTest =
  process.getuid?.() === 0 && spawnSync("unshare", ["--net", "nft", "list", "tables"]).status === 0;
const skip = canTest ? false : "needs root, nft and network namespaces";

test("a policy holds within a bridge without br_netfilter", { skip }, async () => {
  const script = `${HIDE_BRIDGE_NETFILTER}\nexec "$0" "$1"`;
  const command = ["sh", "-euc", script, process.execPath, SCRIPT_PATH];
  const { stdout } = await promisify(execFile)("unshare", ["--net", "--mount", ...command]);
  assert.deepEqual(JSON.parse(stdout), { before: true, after: false });
});
