import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { DEFAULT_NETWORK, type NodeSpec } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import { NetnsDriver } from "./netns.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
const [CP1, WORKER1]: NodeSpec[] = [
  { name: "cp1", role: "control-plane", address: "172.30.0.11" },
  { name: "worker1", role: "worker", address: "172.30.0.21" },
];

test("a partially created node network is recreated, and the others are kept", {
  skip,
}, async () => {
  const dir = mkdtempSync(join(tmpdir(), `flotilla-netns-"'#$x-`));
  const driver = new NetnsDriver(dir, { isRoot: true }, { log: silentLogger });
  const addresses = (node: NodeSpec) =>
    run([...driver.enterNode(node), "ip", "-4", "-brief", "address"]);
  const readNamespace = (node: NodeSpec) =>
    run([...driver.enterNode(node), "readlink", "/proc/self/ns/net"]);
  try {
    await driver.ensure([CP1!, WORKER1!], DEFAULT_NETWORK);
    const untouched = await readNamespace(WORKER1!);
    // Simulates the state of cp1's network after the setup script was killed.
    await run([...driver.enterNode(CP1!), "ip", "address", "flush", "dev", "eth0"]);
    writeFileSync(join(dir, "cp1.making"), "");

    await driver.ensure([CP1!, WORKER1!], DEFAULT_NETWORK);
    assert.match(await addresses(CP1!), /eth0@\S+ +UP +172\.30\.0\.11\/24/);
    assert.equal(await readNamespace(WORKER1!), untouched);
    const connect = `net.connect(9, "${WORKER1!.address}").on("error", ({ code }) => console.log(code))`;
    assert.equal(
      await run([...driver.enterNode(CP1!), process.execPath, "-e", connect]),
      "ECONNREFUSED\n",
      "the other node is reachable",
    );
  } finally {
    await driver.destroy();
    rmSync(dir, { recursive: true, force: true });
  }
});
