import assert from "node:assert/strict";
import { test } from "node:test";
import { PeerTable } from "./peer-table.ts";
import type { Peer } from "./peers.ts";
import { macToHex } from "./vxlan.ts";

const PORT = 8472;
const peer = (n: number, host?: string): Peer => ({
  pods: `10.244.${n}.0/24`,
  gateway: `10.244.${n}.0`,
  mac: `0a:58:0a:f4:0${n}:00`,
  host,
});
const berlin = peer(0, "1.0.0.1");
const paris = peer(1, "1.0.0.2");
const home = peer(2);
const cabin = peer(3);
const at = (address: string, port = PORT) => ({ address, port });

/** Builds one host's peer table after it has received datagrams from others. */
function knownBy(
  local: Peer,
  observed: [Peer, ReturnType<typeof at>][],
): { table: PeerTable; findEndpoint(peer: Peer, nowMs?: number): unknown } {
  const table = new PeerTable(local, PORT);
  table.change(
    [],
    [berlin, paris, home, cabin].filter((other) => other !== local),
  );
  for (const [{ mac }, endpoint] of observed) table.observe(macToHex(mac), endpoint, 0);
  return {
    table,
    findEndpoint: ({ mac }, nowMs = 1_000) => table.findEndpoint(macToHex(mac), nowMs),
  };
}

test("replies to a host behind NAT go to the source of its datagrams", () => {
  const { findEndpoint } = knownBy(berlin, [[home, at("2.0.0.1", 4711)]]);
  assert.deepEqual(findEndpoint(paris), at("1.0.0.2"));
  assert.deepEqual(findEndpoint(home), at("2.0.0.1", 4711));
  assert.equal(findEndpoint(cabin), undefined, "it hasn't sent anything yet");
});

test("two hosts behind different NATs use a forwarder that both reach, and fail over when it goes silent", () => {
  const { table, findEndpoint } = knownBy(home, [
    [berlin, at("1.0.0.1")],
    [paris, at("1.0.0.2")],
    [cabin, at("1.0.0.1")],
  ]);
  assert.deepEqual(findEndpoint(cabin), at("1.0.0.1"));
  table.observe(macToHex(paris.mac), at("1.0.0.2"), 30_000);
  assert.deepEqual(findEndpoint(cabin, 40_000), at("1.0.0.2"));
});

test("a host behind NAT reaches an unresponsive host through a responsive one", () => {
  const { table, findEndpoint } = knownBy(home, [[berlin, at("1.0.0.1")]]);
  assert.deepEqual(findEndpoint(paris), at("1.0.0.1"));
  const keepalives = table.keepalives(1_000).filter(({ target }) => target === macToHex(paris.mac));
  assert.deepEqual(
    keepalives.map(({ endpoint }) => endpoint),
    [at("1.0.0.2"), at("1.0.0.1")],
    "it is still tried directly",
  );
});

test("endpoint changes and unknown senders are detected", () => {
  const { table } = knownBy(berlin, []);
  const observed = (sender: string, address: string) => table.observe(sender, at(address), 0);
  assert.equal(observed("000000000000", "6.6.6.6"), "unknown");
  assert.deepEqual(
    ["2.0.0.1", "2.0.0.1", "2.0.0.2"].map((address) => observed(macToHex(home.mac), address)),
    ["moved", "known", "moved"],
  );
});
