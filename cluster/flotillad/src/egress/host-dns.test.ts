import assert from "node:assert/strict";
import { test } from "node:test";
import { dnsFailure } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { decode, encode } from "dns-packet";
import { createForwarder, nameServers } from "./host-dns.ts";

test("parses the nameservers in resolv.conf", () => {
  const text =
    "# comment\nsearch a b\nnameserver 10.0.0.1\n  nameserver fd00::1  \n#nameserver 1.2.3.4\nnameserver bad host\n";
  assert.deepEqual(nameServers(text), ["10.0.0.1", "fd00::1"]);
});

test("a failure returns SERVFAIL for the same question", () => {
  const query = encode({ type: "query", id: 77, questions: [{ type: "A", name: "example.com" }] });
  const response = decode(Buffer.from(dnsFailure(query))) as any;
  assert.equal(response.type, "response");
  assert.equal(response.id, 77);
  assert.equal(response.rcode, "SERVFAIL");
  assert.equal(response.questions[0].name, "example.com");
});

test("a server that timed out twice is skipped for a while, so queries fail fast, and is then retried", async () => {
  const clock = new FakeClock();
  const query = encode({ type: "query", id: 1, questions: [{ type: "A", name: "example.com" }] });
  const queried: string[] = [];
  let works = false;
  const exchange = createForwarder(clock, async (server) => {
    queried.push(server);
    if (!works) throw new Error("no response");
    return Buffer.from(server);
  });
  const rcode = (response: Buffer) => (decode(response) as any).rcode;
  for (let i = 0; i < 4; i++) assert.equal(rcode(await exchange(["a", "b"], query)), "SERVFAIL");
  assert.deepEqual(queried, ["a", "b", "a", "b"]);
  works = true;
  await clock.advance(5001);
  assert.equal((await exchange(["a", "b"], query)).toString(), "a");
  assert.equal((await exchange(["a", "b"], query)).toString(), "a");
});
