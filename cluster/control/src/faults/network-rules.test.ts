import assert from "node:assert/strict";
import { test } from "node:test";
import { isIpOrCidr } from "./network-rules.ts";

test("only IP addresses and CIDRs are allowed in rules", () => {
  for (const text of ["10.0.0.1", "10.0.0.0/8", "fd00::/64"]) {
    assert.equal(isIpOrCidr(text), true, text);
  }
  for (const text of [
    "example.com",
    "10.0.0.0/8 } drop",
    "10.0.0.1; flush ruleset",
    "10.0.0.0/8/8",
  ]) {
    assert.equal(isIpOrCidr(text), false, text);
  }
});
