import assert from "node:assert/strict";
import { test } from "node:test";
import type { Peer } from "./peers.ts";
import { digitsOf } from "./vxlan.ts";
import { Whereabouts } from "./whereabouts.ts";

const PORT = 8472;
const peer = (n: number, host?: string): Peer => ({
  pods: `10.244.${n}.0/24`,
  gateway: `10.244.${n}.0`,
  mac: `0a:58:0a:f4:0${n}:00`,
  host,
});
const [berlin, paris, home, cabin] = [peer(0, "1.0.0.1"), peer(1, "1.0.0.2"), peer(2), peer(3)];
const at = (address: string, port = PORT) => ({ address, port });

/** What one host knows after it has heard from others. */
function knownBy(
  own: Peer,
  heard: [Peer, ReturnType<typeof at>][],
): { whereabouts: Whereabouts; placeOf(peer: Peer, now_ms?: number): unknown } {
  const whereabouts = new Whereabouts(own, PORT);
  whereabouts.change(
    [],
    [berlin, paris, home, cabin].filter((other) => other !== own),
  );
  for (const [{ mac }, place] of heard) whereabouts.heard(digitsOf(mac), place, 0);
  return { whereabouts, placeOf: ({ mac }, now_ms = 1_000) => whereabouts.placeOf(digitsOf(mac), now_ms) };
}

test("a host behind NAT is answered where its datagrams come from", () => {
  const { placeOf } = knownBy(berlin, [[home, at("2.0.0.1", 4711)]]);
  assert.deepEqual(placeOf(paris), at("1.0.0.2"));
  assert.deepEqual(placeOf(home), at("2.0.0.1", 4711));
  assert.equal(placeOf(cabin), undefined, "it hasn't said anything yet");
});

test("two hosts behind different routers use a host that answers both, and another one when it is silent", () => {
  const { whereabouts, placeOf } = knownBy(home, [
    [berlin, at("1.0.0.1")],
    [paris, at("1.0.0.2")],
    [cabin, at("1.0.0.1")],
  ]);
  assert.deepEqual(placeOf(cabin), at("1.0.0.1"));
  whereabouts.heard(digitsOf(paris.mac), at("1.0.0.2"), 30_000);
  assert.deepEqual(placeOf(cabin, 40_000), at("1.0.0.2"));
});

test("a host behind NAT reaches a host that doesn't answer it by one that does", () => {
  const { whereabouts, placeOf } = knownBy(home, [[berlin, at("1.0.0.1")]]);
  assert.deepEqual(placeOf(paris), at("1.0.0.1"));
  const greeted = whereabouts.greetings(1_000).filter(({ target }) => target === digitsOf(paris.mac));
  assert.deepEqual(
    greeted.map(({ place }) => place),
    [at("1.0.0.2"), at("1.0.0.1")],
    "it is still tried directly",
  );
});

test("it is noticed when a host is at another place, or doesn't belong to the cluster", () => {
  const { whereabouts } = knownBy(berlin, []);
  const heard = (sender: string, address: string) => whereabouts.heard(sender, at(address), 0);
  assert.equal(heard("000000000000", "6.6.6.6"), "stranger");
  assert.deepEqual(
    ["2.0.0.1", "2.0.0.1", "2.0.0.2"].map((address) => heard(digitsOf(home.mac), address)),
    ["moved", "known", "moved"],
  );
});
