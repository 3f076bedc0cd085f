import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { decode, encode } from "dns-packet";
import { readQuery, responseFrame } from "./packet.ts";
import { faultyResponder } from "./responder.ts";

const encodeQuery = (name: string, type: "A" | "AAAA" | "SRV" = "A") =>
  encode({ type: "query", id: 7, questions: [{ name, type }] });
const send = (
  fault: { random: boolean; patterns: string[] },
  ...query: Parameters<typeof encodeQuery>
) => {
  const answer = faultyResponder(
    { pod: undefined, ...fault },
    seededRandom(1),
  )(encodeQuery(...query));
  return answer && decode(answer);
};

test("only names that match a pattern get an error", () => {
  const fault = { random: false, patterns: ["google.com", "chaos-mesh.*", "github.?om"] };
  for (const name of ["google.com", "chaos-mesh.org", "github.com", "GitHub.com"]) {
    assert.equal((send(fault, name) as { rcode?: string } | undefined)?.rcode, "SERVFAIL", name);
  }
  for (const name of ["www.google.com", "google.com.default.svc.cluster.local", "github.comm"]) {
    assert.equal(send(fault, name), undefined);
  }
  assert.notEqual(send({ random: false, patterns: [] }, "anything"), undefined);
});

test("random answers have the requested address family", () => {
  const fault = { random: true, patterns: [] };
  assert.match((send(fault, "a")!.answers![0] as { data: string }).data, /^(\d{1,3}\.){3}\d{1,3}$/);
  assert.match((send(fault, "a", "AAAA")!.answers![0] as { data: string }).data, /:/);
  assert.deepEqual(send(fault, "a", "SRV")!.answers, []);
});

test("the response appears to come from the queried server", () => {
  const message = encodeQuery("a.example");
  const frame = Buffer.concat([
    Buffer.from("0a0000000001" + "0a0000000002" + "0800", "hex"),
    Buffer.from(
      `4500${(28 + message.length).toString(16).padStart(4, "0")}00004000401100000af701040a60000a`,
      "hex",
    ),
    Buffer.from(`9c400035${(8 + message.length).toString(16).padStart(4, "0")}0000`, "hex"),
    message,
  ]);
  const found = readQuery(frame)!;
  assert.deepEqual(found.message, message);
  const reply = responseFrame(found, Buffer.from("answer"));
  assert.equal(reply.subarray(0, 12).toString("hex"), "0a0000000002" + "0a0000000001");
  assert.equal(reply.subarray(26, 34).toString("hex"), "0a60000a" + "0af70104", "addresses");
  assert.equal(reply.subarray(34, 38).toString("hex"), "00359c40", "ports");
  let sum = 0;
  for (let at = 14; at < 34; at += 2) sum += reply.readUInt16BE(at);
  assert.equal((sum & 0xffff) + (sum >>> 16), 0xffff, "the checksum of the header");
  assert.equal(readQuery(frame.subarray(0, 30)), undefined);
});

test("an IPv6 response has a UDP checksum", () => {
  const message = encodeQuery("a.example");
  const client = "fd00000000000000000000000000000b";
  const server = "fd00000000000000000000000000000a";
  const size = (8 + message.length).toString(16).padStart(4, "0");
  const head = `0a0000000001${"0a0000000002"}86dd60000000${size}1140${client}${server}9c400035${size}0000`;
  const found = readQuery(Buffer.concat([Buffer.from(head, "hex"), message]))!;
  assert.deepEqual(found.message, message);
  const reply = responseFrame(found, Buffer.from("answers"));
  assert.equal(reply.subarray(22, 54).toString("hex"), server + client);
  // The sum of the addresses, length, protocol and datagram with its checksum is 0xffff (RFC 8200,
  // section 8.1).
  const summed = Buffer.concat([reply.subarray(22), Buffer.from([0, 0, 15, 0, 17])]);
  let sum = 0;
  for (let at = 0; at < summed.length; at += 2) sum += summed.readUInt16BE(at);
  assert.equal((sum & 0xffff) + (sum >>> 16), 0xffff);
});
