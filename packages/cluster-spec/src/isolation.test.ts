import assert from "node:assert/strict";
import { test } from "node:test";
import { checkIsolation, parseEgressRule, validateEgressRules } from "./isolation.ts";
import { DEFAULT_NETWORK } from "./network.ts";

test("a rule is a name, an address or a CIDR, with an optional port", () => {
  const expected = {
    "API.example.com.": { kind: "name", name: "api.example.com", port: undefined },
    "my_db:5432": { kind: "name", name: "my_db", port: 5432 },
    "192.0.2.7": { kind: "cidr", cidr: "192.0.2.7/32", port: undefined },
    "192.0.2.7/24:443": { kind: "cidr", cidr: "192.0.2.0/24", port: 443 },
    "0.0.0.0/0": { kind: "cidr", cidr: "0.0.0.0/0", port: undefined },
    "2001:db8::1:80": { kind: "cidr", cidr: "2001:db8::1:80/128", port: undefined },
    "[2001:db8::/32]:80": { kind: "cidr", cidr: "2001:db8::/32", port: 80 },
  };

  for (const [text, rule] of Object.entries(expected)) {
    assert.deepEqual(parseEgressRule(text), rule, text);
  }
});

test("an invalid rule is refused with the reason", () => {
  const malformed = ["", "https://example.com", "*.example.com", "a..b", "example.com:", "a.b\n"];
  const expected: [string[], RegExp][] = [
    [[...malformed, "192.0.2.256", "192.0.2.0/33", "a.b } flush ruleset"], /use a host name/],
    [["example.com:0", "example.com:65536"], /use a port from 1 to 65535/],
    [["localhost:80", "127.0.0.1", "[::1]:80"], /for this host, use host\.flotilla\.internal/],
    [["db.prod.svc.cluster.local"], /a Service of its own/],
  ];

  for (const [texts, message] of expected) {
    for (const text of texts) {
      assert.throws(() => validateEgressRules([text]), { name: "SpecError", message }, text);
    }
  }
});

test("the number of rules is limited", () => {
  assert.throws(() => validateEgressRules(Array(257).fill("example.com")), /at most 256/);
});

test("addresses that can't be outside the cluster are refused", () => {
  const check = (text: string) => () => checkIsolation({ allowedEgress: [text] }, DEFAULT_NETWORK);

  assert.throws(check("10.96.0.7:80"), /uses these addresses itself/);
  assert.throws(check("2001:db8::1"), /no IPv6 addresses/);
  assert.doesNotThrow(check("10.0.0.0/8"));
  assert.doesNotThrow(check("172.30.0.254"), "this is the host");
});
