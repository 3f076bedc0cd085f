import assert from "node:assert/strict";
import { test } from "node:test";
import {
  addressAt,
  countAddresses,
  formatCidr,
  formatIp,
  ipToBytes,
  parseCidr,
  parseIp,
  rangeIncludes,
  rangesOverlap,
} from "./ip.ts";

const ADDRESSES: [string, bigint | undefined][] = [
  ["10.0.0.1", 0x0a000001n],
  ["255.255.255.255", 2n ** 32n - 1n],
  ["256.0.0.1", undefined],
  ["10.0.0.01", undefined],
  ["::1", 1n],
  ["::ffff:10.0.0.1", 0xffff0a000001n],
  ["2001:db8::", 0x20010db8n << 96n],
  ["1:2:3:4:5:6:7:8", 0x00010002000300040005000600070008n],
  ["1:2:3:4:5:6:7:8::", undefined],
  ["1::2::3", undefined],
  ["x", undefined],
];
for (const [text, value] of ADDRESSES) {
  test(`address ${text}`, () => assert.equal(parseIp(text)?.value, value));
}

test("addresses are formatted per RFC 5952", () => {
  for (const [text, canonical] of [
    ["10.96.0.1", "10.96.0.1"],
    ["FD00:0:0::00a1", "fd00::a1"],
    ["0:0:0:0:0:0:0:0", "::"],
    ["2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"],
    ["2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"],
    ["1:0:0:2:0:0:0:3", "1:0:0:2::3"],
  ] as const) {
    assert.equal(formatIp(parseIp(text)!), canonical);
  }
});

test("a CIDR is normalized to its network address", () => {
  const range = parseCidr("10.96.3.4/12")!;
  assert.equal(formatCidr(range), "10.96.0.0/12");
  assert.deepEqual(
    [addressAt(range, 1), addressAt(range, countAddresses(range) - 1n)],
    ["10.96.0.1", "10.111.255.255"],
  );
  assert.equal(countAddresses(parseCidr("0.0.0.0/0")!), 2n ** 32n);
  assert.deepEqual(
    [formatCidr(parseCidr("fd00:10:96::7/112")!), addressAt(parseCidr("fd00:10:96::/112")!, 10)],
    ["fd00:10:96::/112", "fd00:10:96::a"],
  );
});

test("CIDRs overlap if one contains the other", () => {
  const overlap = (a: string, b: string) => rangesOverlap(parseCidr(a)!, parseCidr(b)!);
  assert.deepEqual(
    [overlap("10.0.0.0/8", "10.96.0.0/12"), overlap("10.96.0.0/12", "10.0.0.0/8")],
    [true, true],
  );
  assert.equal(overlap("10.96.0.0/12", "10.112.0.0/12"), false);
  assert.equal(overlap("0.0.0.0/0", "::/0"), false, "different IP families never overlap");
});

test("a CIDR includes the addresses of its family from the first to the last", () => {
  const includes = (range: string, address: string) =>
    rangeIncludes(parseCidr(range)!, parseIp(address)!);
  assert.deepEqual(
    ["10.0.0.255", "10.0.1.0", "::a00:1"].map((address) => includes("10.0.0.0/24", address)),
    [true, false, false],
  );
});

for (const bad of [
  "10.96.0.0",
  "10.96.0.0/33",
  "10.96.0/12",
  "x/12",
  "010.0.0.0/8",
  "10.0.0.256/8",
  "/8",
  "10.0.0.0/",
  "fd00::/129",
]) {
  test(`"${bad}" is not a valid CIDR`, () => assert.equal(parseCidr(bad), undefined));
}

test("the bytes of an address are in network byte order", () => {
  assert.deepEqual([...ipToBytes({ bits: 32, value: 0x0a000102n })], [10, 0, 1, 2]);
  assert.equal(
    Buffer.from(ipToBytes({ bits: 128, value: (0xfd00n << 112n) + 5n })).toString("hex"),
    "fd000000000000000000000000000005",
  );
});
