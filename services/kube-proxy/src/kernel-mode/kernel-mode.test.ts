import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { useDesktopNft } from "@flotilla/testing/desktop-kernel.ts";

/** Root needs no user namespace, which some hosts forbid. */
const UNSHARE = process.getuid?.() === 0 ? ["--net"] : ["--user", "--map-root-user", "--net"];
const SCRIPT_PATH = fileURLToPath(new URL("../testing/kernel-mode.ts", import.meta.url));
const can = (...command: string[]) => spawnSync("unshare", [...UNSHARE, ...command]).status === 0;
const skip = can("nft", "list", "tables") ? false : "needs nft and network namespaces";

test("the kernel forwards connections to Services, with what Docker Desktop has", {
  skip,
}, async () => {
  using _nft = useDesktopNft();
  const { stdout } = await promisify(execFile)("unshare", [
    ...UNSHARE,
    process.execPath,
    SCRIPT_PATH,
  ]);
  assert.deepEqual(JSON.parse(stdout), {
    service: "a 10.244.1.5, b 10.244.1.5",
    ownService: "client 10.244.1.1",
    closed: "ECONNREFUSED",
    fromNode: "10.244.1.1",
    itself: "this 10.9.9.1",
    nodePort: "a 10.244.1.1",
    nodePortLocal: "a 10.9.9.2",
    restricted: "ECONNREFUSED",
    localPolicyFromPod: "b 10.244.1.5",
    localPolicyFromHere: "b 10.244.1.1",
    localPolicyFromOutside: "ECONNREFUSED, a 10.9.9.2",
    allowed: "a 10.244.1.1",
    localhost: "silence",
    affinity: "true,true,true",
    udp: "a, b",
    problems: [],
  });
});
