import assert from "node:assert/strict";
import { test } from "node:test";
import { dnsFailure } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { decode, encode } from "dns-packet";
import { createAsker, nameServers } from "./host-dns.ts";

test("name servers of resolv.conf", () => {
  const text = "# comment\nsearch a b\nnameserver 10.0.0.1\n  nameserver fd00::1  \n#nameserver 1.2.3.4\nnameserver bad host\n";
  assert.deepEqual(nameServers(text), ["10.0.0.1", "fd00::1"]);
});

test("a failure answers the same question with SERVFAIL", () => {
  const question = encode({ type: "query", id: 77, questions: [{ type: "A", name: "example.com" }] });
  const answer = decode(Buffer.from(dnsFailure(question))) as any;
  assert.equal(answer.type, "response");
  assert.equal(answer.id, 77);
  assert.equal(answer.rcode, "SERVFAIL");
  assert.equal(answer.questions[0].name, "example.com");
});

test("a server that was silent twice is left alone for a while: questions fail at once; then it is tried again", async () => {
  const clock = new FakeClock();
  const question = encode({ type: "query", id: 1, questions: [{ type: "A", name: "example.com" }] });
  const asked: string[] = [];
  let works = false;
  const ask = createAsker(clock, async (server) => {
    asked.push(server);
    if (!works) throw new Error("no answer");
    return Buffer.from(server);
  });
  const rcode = (answer: Buffer) => (decode(answer) as any).rcode;
  for (let i = 0; i < 4; i++) assert.equal(rcode(await ask(["a", "b"], question)), "SERVFAIL");
  assert.deepEqual(asked, ["a", "b", "a", "b"]);
  works = true;
  await clock.advance(5001);
  assert.equal((await ask(["a", "b"], question)).toString(), "a");
  assert.equal((await ask(["a", "b"], question)).toString(), "a");
});
