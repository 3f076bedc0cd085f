import assert from "node:assert/strict";
import { test } from "node:test";
import { decode, encode } from "dns-packet";
import { answerHostName } from "./host-name.ts";

const exchange = (name: string, type: "A" | "AAAA", address = "172.30.0.254") => {
  const response = answerHostName(
    encode({ type: "query", id: 7, questions: [{ type, name }] }),
    address,
  );
  return response && (decode(response) as any);
};

test("HOST_NAME resolves to the host's address", () => {
  const response = exchange("Host.flotilla.internal", "A");
  assert.deepEqual([response.id, response.type, response.rcode], [7, "response", "NOERROR"]);
  assert.deepEqual(response.answers[0].data, "172.30.0.254");
});

test("an AAAA query for HOST_NAME returns NODATA without an IPv6 address", () => {
  const response = exchange("host.flotilla.internal", "AAAA");
  assert.equal(response.rcode, "NOERROR");
  assert.deepEqual(response.answers, []);
});

test("in an IPv6-only cluster, HOST_NAME resolves to an IPv6 address", () => {
  assert.equal(
    exchange("host.flotilla.internal", "AAAA", "fd00:172:30::254").answers[0].data,
    "fd00:172:30::254",
  );
  assert.deepEqual(exchange("host.flotilla.internal", "A", "fd00:172:30::254").answers, []);
});

test("other names and malformed queries aren't handled here", () => {
  assert.equal(exchange("ghost.flotilla.internal", "A"), undefined);
  assert.equal(answerHostName(Buffer.alloc(3), "172.30.0.254"), undefined);
});
