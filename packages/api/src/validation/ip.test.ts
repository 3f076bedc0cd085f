import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCidr } from "@flotilla/base";
import { cidrErrors, ipErrors, isStrictSubset } from "./ip.ts";

const SUBSETS: [string, string, boolean][] = [
  ["10.1.0.0/16", "10.0.0.0/8", true],
  ["10.0.0.0/8", "10.0.0.0/8", false],
  ["11.0.0.0/16", "10.0.0.0/8", false],
  ["2001:db8:1::/48", "2001:db8::/32", true],
  ["10.1.0.0/16", "::/0", false],
];
for (const [inner, outer, expected] of SUBSETS) {
  test(`${inner} within ${outer}: ${expected}`, () =>
    assert.equal(isStrictSubset(parseCidr(inner)!, parseCidr(outer)!), expected));
}

const REJECTED: [check: (text: string) => string[], text: string, ...problems: string[]][] = [
  [ipErrors, "10.0.0.1"],
  [ipErrors, "2001:0db8::0001"],
  [ipErrors, "010.0.0.1", "must not have leading 0s"],
  [ipErrors, "::ffff:1.2.3.4", "must not be an IPv4-mapped IPv6 address"],
  [ipErrors, "10.0.0", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  [cidrErrors, "10.0.0.0/24"],
  [cidrErrors, "2001:db8::/64"],
  [cidrErrors, "10.0.0.5/24", "must not have bits set beyond the prefix length"],
  [cidrErrors, "010.0.0.0/8", "must not have leading 0s in IP or prefix length"],
  [cidrErrors, "10.0.0.0/08", "must not have leading 0s in IP or prefix length"],
  [cidrErrors, "::ffff:10.0.0.0/104", "must not have an IPv4-mapped IPv6 address"],
  [cidrErrors, "10.0.0.0/33", "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"],
];
for (const [check, text, ...problems] of REJECTED) {
  test(`${check.name} ${text}`, () => assert.deepEqual(check(text), problems));
}
