import assert from "node:assert/strict";
import { test } from "node:test";
import type { Member } from "../members.ts";
import { withRemotes } from "./remotes.ts";
import type { PeerTransport } from "./transport.ts";

const member = (id: number, url = `http://m${id}:2380`): Member => ({
  id,
  name: `m${id}`,
  peerURLs: [url],
  clientURLs: [],
  isLearner: false,
});

/** Returns a transport that records the members to which it keeps links. */
function recording(): PeerTransport & { linked: string[] } {
  const transport = {
    linked: [] as string[],
    events: { up() {}, down() {}, removed() {} },
    sync: (members: Iterable<Member>) => {
      transport.linked = [...members].map((m) => `${m.id} ${m.peerURLs[0]}`);
    },
    isUp: () => true,
    connection: () => undefined,
    send: () => [],
    markActive() {},
    close() {},
  };
  return transport;
}

// Found by the simulation: a member was down while its leader joined the cluster. It got entries
// from this leader, but could not respond and never caught up.
test("a member can respond to a leader that its own log doesn't name yet", () => {
  const inner = recording();
  const peers = withRemotes(inner, 1);
  peers.sync([member(1), member(2)]);
  peers.markActive(7, ["http://new:2380"]);
  assert.deepEqual(inner.linked, ["1 http://m1:2380", "2 http://m2:2380", "7 http://new:2380"]);
  peers.sync([member(1), member(2), member(3)]);
  assert.ok(
    inner.linked.includes("7 http://new:2380"),
    "applying entries from before it joined keeps the link",
  );
});

test("once the log names a member, only the address in the log counts", () => {
  const inner = recording();
  const peers = withRemotes(inner, 1);
  peers.sync([member(1)]);
  peers.markActive(7, ["http://old:2380"]);
  peers.sync([member(1), member(7, "http://right:2380")]);
  assert.deepEqual(inner.linked, ["1 http://m1:2380", "7 http://right:2380"]);
  peers.sync([member(1)]);
  assert.deepEqual(inner.linked, ["1 http://m1:2380"]);
});

test("known members, the member itself and callers without an address change nothing", () => {
  const inner = recording();
  const peers = withRemotes(inner, 1);
  peers.sync([member(1), member(2)]);
  peers.markActive(2, ["http://elsewhere:2380"]);
  peers.markActive(1, ["http://m1:2380"]);
  peers.markActive(9, []);
  assert.deepEqual(inner.linked, ["1 http://m1:2380", "2 http://m2:2380"]);
});
