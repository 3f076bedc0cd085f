import assert from "node:assert/strict";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { eventually } from "@flotilla/testing";
import { useDesktopNft } from "@flotilla/testing/desktop-kernel.ts";
import { skipReason, TwoNetworks } from "../testing/two-networks.ts";
import { startLinkFault } from "./link-fault.ts";

const SERVER = `require("node:net").createServer((s) => s.pipe(s).on("error", () => {})).listen(7000, () => console.log("ready"))`;
/**
 * Keeps one connection open. For each line on stdin it sends a byte and prints the round-trip time
 * in ms.
 */
const CLIENT = `
const socket = require("node:net").connect(7000, "10.9.9.2", () => console.log("ready"));
process.stdin.on("data", () => {
  const start = performance.now();
  socket.write("x");
  socket.once("data", () => console.log(performance.now() - start));
});`;

/** Delays an established connection with one fault and then with two, and heals them. */
async function delayConnection(t: TestContext): Promise<void> {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());

  const [a, b] = await networks.create();
  await networks.program(b, SERVER);
  const client = await networks.program(a, CLIENT);

  const send = async () => {
    client.stdin!.write("\n");
    return Number(String((await once(client.stdout!, "data"))[0]));
  };

  const interfaces = [{ network: a.network, device: "eth0", matches: [`ip daddr ${b.address}`] }];
  const fault = {
    flows: [],
    podFlows: [],
    lossPermille: 0,
    rateBytes: 0,
    delayMs: 300,
    jitterMs: 0,
    packets: undefined,
  };
  const deps = { clock: systemClock, random: seededRandom(1), log: silentLogger, id: "test" };
  const running = await startLinkFault(deps, { interfaces, fault });

  assert.ok((await send()) >= 299);
  assert.ok(running.effect().hits > 0);

  const second = await startLinkFault({ ...deps, id: "more" }, { interfaces, fault });
  assert.ok((await send()) >= 598, "a packet passes through both faults");
  await running.stop();
  assert.ok((await send()) >= 299, "the second fault outlasts the first");

  await second.stop();
  await eventually("the connection is as fast as before", async () => (await send()) < 299);
  assert.equal(networks.run(a, "nft", "list", "ruleset"), "");
  assert.equal(networks.run(a, "tc", "filter", "show", "dev", "eth0", "egress"), "");
}

const options = { skip: skipReason };
test("faults delay an established connection, and leave no rules behind", options, delayConnection);

test("they also do where nftables can't forward packets, as in WSL 2", options, async (t) => {
  using _nft = useDesktopNft();
  await delayConnection(t);
});
