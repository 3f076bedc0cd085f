import assert from "node:assert/strict";
import { test } from "node:test";
import { isLocalRange } from "./userspace-mode.ts";

const TABLE = `Main:
  +-- 0.0.0.0/1 2 0 2
     |-- 10.96.0.0
        /12 universe UNICAST
     +-- 10.100.0.0/16 2 0 2
        |-- 10.100.0.0
           /24 link UNICAST
           /16 host LOCAL
        |-- 10.100.255.255
           /32 link BROADCAST
`;

test("finds local routes in /proc/net/fib_trie", () => {
  assert.equal(isLocalRange(TABLE, "10.100.0.0/16"), true);
  assert.equal(isLocalRange(TABLE, "10.100.3.4/16"), true);
  assert.equal(isLocalRange(TABLE, "10.100.0.0/24"), false);
  assert.equal(isLocalRange(TABLE, "10.96.0.0/12"), false);
  assert.equal(isLocalRange(TABLE, "10.97.0.0/16"), false);
});
