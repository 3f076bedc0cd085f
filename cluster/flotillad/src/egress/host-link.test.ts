// Requires: linux, root, cluster-tools
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

/** A host of its own, with an outer namespace for each of two clusters. */
const HOST = `
mount -t sysfs sysfs /sys; mount -t tmpfs tmpfs /mnt
for id in a b; do touch /mnt/$id; unshare --net=/mnt/$id true; done
exec "$0" --input-type=module`;

const STEPS = `
import { execSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { silentLogger } from "@flotilla/base";
import { DEFAULT_NETWORK } from "@flotilla/cluster-spec";
import { FORWARDING } from "@flotilla/forwarding/ip-forwarding.ts";
import { HostLink } from "./host-link.ts";

const up = (id) => new HostLink(id, "/mnt/" + id, silentLogger).open(DEFAULT_NETWORK);
const down = (id) => new HostLink(id, "/mnt/" + id, silentLogger).close(DEFAULT_NETWORK);
const show = (when) => console.log(when, readFileSync(FORWARDING, "utf8").trim());

writeFileSync(FORWARDING, "1");
await up("a"); await down("a"); show("router:");

writeFileSync(FORWARDING, "0");
await up("a"); await up("b"); await down("a"); show("one cluster left:");
await down("b"); show("none left:");

await up("a"); execSync("ip link add docker0 type bridge"); await down("a"); show("Docker:");`;

test("the last cluster turns IP forwarding off, unless it was on before or a bridge needs it", () => {
  const { stdout, stderr } = spawnSync(
    "unshare",
    ["--net", "--mount", "sh", "-euc", HOST, process.execPath],
    { cwd: import.meta.dirname, input: STEPS, encoding: "utf8" },
  );

  assert.equal(stdout, "router: 1\none cluster left: 1\nnone left: 0\nDocker: 1\n", stderr);
});
