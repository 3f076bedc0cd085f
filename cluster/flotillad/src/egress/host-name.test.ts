import assert from "node:assert/strict";
import { test } from "node:test";
import { decode, encode } from "dns-packet";
import { answerHostName } from "./host-name.ts";

const ask = (name: string, type: "A" | "AAAA", address = "172.30.0.254") => {
  const answer = answerHostName(encode({ type: "query", id: 7, questions: [{ type, name }] }), address);
  return answer && (decode(answer) as any);
};

test("the host's name has the host's address", () => {
  const answer = ask("Host.flotilla.internal", "A");
  assert.deepEqual([answer.id, answer.type, answer.rcode], [7, "response", "NOERROR"]);
  assert.deepEqual(answer.answers[0].data, "172.30.0.254");
});

test("the host's name exists without an IPv6 address", () => {
  const answer = ask("host.flotilla.internal", "AAAA");
  assert.equal(answer.rcode, "NOERROR");
  assert.deepEqual(answer.answers, []);
});

test("in a cluster with IPv6 only, the host's name has an IPv6 address", () => {
  assert.equal(ask("host.flotilla.internal", "AAAA", "fd00:172:30::254").answers[0].data, "fd00:172:30::254");
  assert.deepEqual(ask("host.flotilla.internal", "A", "fd00:172:30::254").answers, []);
});

test("other names and malformed questions are not answered here", () => {
  assert.equal(ask("ghost.flotilla.internal", "A"), undefined);
  assert.equal(answerHostName(Buffer.alloc(3), "172.30.0.254"), undefined);
});
