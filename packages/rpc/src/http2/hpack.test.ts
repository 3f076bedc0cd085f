import assert from "node:assert/strict";
import { connect, createServer as createHttp2, type IncomingHttpHeaders } from "node:http2";
import { connect as connectTcp, createServer } from "node:net";
import { test } from "node:test";
import { until } from "@flotilla/testing";
import * as fc from "fast-check";
import { FrameReader } from "./frame-reader.ts";
import { encodeFrame, FLAG, FRAME, PREFACE } from "./frames.ts";
import { HpackDecoder } from "./hpack-decoder.ts";
import { encodeHeaders, encodeIndexed, LITERAL, literal, tableSize } from "./hpack-encoder.ts";
import { headersPart } from "./payloads.ts";
import { settingsFrame } from "./settings.ts";
import { FIRST_DYNAMIC, STATIC_TABLE } from "./static-table.ts";

const TABLE_BYTES = 4096;
const MAX_HEADERS_BYTES = 64 << 10;
/** Decodes the header blocks of one connection, which are given as bytes or in hexadecimal. */
function decode(
  blocks: readonly (string | Buffer)[],
  maxTableBytes = TABLE_BYTES,
): Record<string, string>[] {
  const decoder = new HpackDecoder({ maxTableBytes, maxHeadersBytes: MAX_HEADERS_BYTES });
  return blocks.map((block) => ({
    ...decoder.decode(
      typeof block === "string" ? Buffer.from(block.replaceAll(" ", ""), "hex") : block,
    ),
  }));
}
const compression = { name: "ConnectionError", code: 9, message: /^HTTP\/2: HPACK: / };

test("the examples of RFC 7541, appendix C, are decoded", () => {
  assert.deepEqual(decode(["82"]), [{ ":method": "GET" }]);
  assert.deepEqual(decode(["400a637573746f6d2d6b65790d637573746f6d2d686561646572"]), [
    { "custom-key": "custom-header" },
  ]);
  assert.deepEqual(decode(["040c 2f73616d706c652f70617468"]), [{ ":path": "/sample/path" }]);
  assert.deepEqual(decode(["1008 7061737377 6f7264 06 736563726574"]), [{ password: "secret" }]);
});

test("C.4: three requests are decoded, of which each refers to headers of earlier ones", () => {
  const first = {
    ":method": "GET",
    ":scheme": "http",
    ":path": "/",
    ":authority": "www.example.com",
  };
  const last = {
    ":method": "GET",
    ":scheme": "https",
    ":path": "/index.html",
    ":authority": "www.example.com",
    "custom-key": "custom-value",
  };
  const blocks = [
    "828684418cf1e3c2e5f23a6ba0ab90f4ff",
    "828684be5886a8eb10649cbf",
    "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf",
  ];
  assert.deepEqual(decode(blocks), [first, { ...first, "cache-control": "no-cache" }, last]);
  // Without a table, the first block still has the same meaning, but later ones cannot refer to it.
  assert.deepEqual(decode([blocks[0]!, blocks[0]!], 0), [first, first]);
  assert.throws(() => decode(blocks.slice(0, 2), 0), compression);
});

test("a repeated block is decoded with the table's present contents", () => {
  const add = (value: string) => literal(LITERAL.indexed, "x", value);
  const newest = encodeIndexed(FIRST_DYNAMIC);
  assert.deepEqual(
    decode([add("1"), newest, newest, add("2"), newest, newest]),
    ["1", "1", "1", "2", "2", "2"].map((x) => ({ x })),
  );
  assert.throws(() => decode([add("1"), newest, tableSize(0), newest]), compression);
  // There are more different blocks than the decoder caches.
  const many = Array.from({ length: 40 }, (_, i) => literal(LITERAL.plain, "n", `${i % 20}`));
  assert.deepEqual(
    decode(many),
    many.map((_, i) => ({ n: `${i % 20}` })),
  );
});

test("the table drops its oldest entries for new ones, and never exceeds its limit", () => {
  const long = (name: string) => literal(LITERAL.indexed, name, "v".repeat(1900));
  const at = (i: number) => encodeIndexed(FIRST_DYNAMIC + i);
  assert.deepEqual(Object.keys(decode([long("a"), long("b"), Buffer.concat([at(0), at(1)])])[2]!), [
    "b",
    "a",
  ]);
  assert.throws(() => decode([long("a"), long("b"), long("c"), at(2)]), compression);
  // An entry that is larger than the whole table empties it (§4.4).
  assert.throws(
    () => decode([long("a"), literal(LITERAL.indexed, "b", "v".repeat(5000)), at(0)]),
    compression,
  );
});

test("the values of repeated headers are joined, and names such as __proto__ have no special meaning", () => {
  const twice = Buffer.concat(["1", "2"].map((value) => literal(LITERAL.plain, "x", value)));
  assert.deepEqual(decode([twice]), [{ x: "1, 2" }]);
  const decoder = new HpackDecoder({ maxTableBytes: 0, maxHeadersBytes: MAX_HEADERS_BYTES });
  const odd = decoder.decode(encodeHeaders(Object.fromEntries([["__proto__", "p"]])));
  assert.deepEqual([Object.getPrototypeOf(odd), Object.entries(odd)], [null, [["__proto__", "p"]]]);
});

const MALFORMED: [what: string, block: string][] = [
  ["index 0", "80"],
  ["an index beyond the table", "c0"],
  ["an integer beyond 32 bits", "ff ff ff ff ff 7f"],
  ["an overlong integer padded with zeros", "3f 80 80 80 80 80 80 00"],
  ["an integer that ends early", "ff 80"],
  ["a name that is cut short", "00 7f"],
  ["no value", "00 01 61"],
  ["a string longer than memory", "00 01 61 7f ff ff ff ff 0f"],
  ["padding of eight bits", "00 01 61 81 ff"],
  ["padding of zeros", "00 01 61 81 00"],
  ["an EOS symbol within a string", "00 01 61 84 ff ff ff ff"],
  ["a table larger than allowed", "3f e2 1f"],
  ["a table size update after a header", "82 20"],
];

for (const [what, block] of MALFORMED) {
  test(`rejects ${what}`, () => assert.throws(() => decode([block]), compression));
}

test("rejects an HPACK bomb", () => {
  const bomb = Buffer.concat([
    literal(LITERAL.indexed, "x", "v".repeat(4000)),
    Buffer.alloc(1000, encodeIndexed(FIRST_DYNAMIC)),
  ]);
  assert.throws(() => decode([bomb]), { ...compression, message: /too large/ });
});

test("arbitrary bytes decode to headers or throw", () => {
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 200 }),
      fc.constantFrom(0, TABLE_BYTES),
      (bytes, maxTableBytes) => {
        try {
          decode([Buffer.from(bytes)], maxTableBytes);
        } catch (error) {
          assert.match((error as Error).message, compression.message);
        }
      },
    ),
    { numRuns: 2000 },
  );
});

test("the static table is complete", () => {
  assert.deepEqual(
    [STATIC_TABLE.length, STATIC_TABLE[15], STATIC_TABLE[60]],
    [61, ["accept-encoding", "gzip, deflate"], ["www-authenticate", ""]],
  );
});

test("headers survive an encode/decode round trip", () => {
  const value = fc.string({
    unit: fc.integer({ min: 0x20, max: 0xff }).map((code) => String.fromCharCode(code)),
    maxLength: 300,
  });
  fc.assert(
    fc.property(fc.dictionary(fc.stringMatching(/^[a-z-]{1,20}$/), value), (headers) => {
      assert.deepEqual(decode([encodeHeaders(headers)], 0), [{ ...headers }]);
    }),
  );
});

test("the output of Node's encoder is decoded, including Huffman codes", async () => {
  const values = Array.from({ length: 12 }, (_, i) =>
    Array.from({ length: 19 }, (_, j) => String.fromCharCode(0x21 + ((i * 19 + j) % 0x5e))).join(
      "",
    ),
  );
  const seen: Record<string, string>[] = [];

  const server = createServer((socket) => {
    const decoder = new HpackDecoder({ maxTableBytes: 0, maxHeadersBytes: MAX_HEADERS_BYTES });
    const frames = new FrameReader(1 << 20, (type, flags, _stream, payload) => {
      if (type !== FRAME.headers) return;
      assert.ok(flags & FLAG.endHeaders);
      seen.push(decoder.decode(headersPart(flags, payload)));
    });
    let first = true;
    socket.on("error", () => {});
    socket.on("data", (chunk: Buffer) => {
      const bytes = first ? chunk.subarray(PREFACE.length) : chunk;
      if (first) socket.write(Buffer.from("000006040000000000" + "000100000000", "hex"));
      first = false;
      frames.read(bytes);
    });
  });

  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const client = connect(`http://127.0.0.1:${port}`);
  client.on("error", () => {});
  await new Promise((resolve) => client.once("remoteSettings", resolve));

  for (const value of values) {
    client.request({ ":path": "/x", "x-value": value }).on("error", () => {});
  }
  await until(() => seen.length >= values.length);
  client.destroy();
  server.close();

  assert.deepEqual(
    seen.map((headers) => headers["x-value"]),
    values,
  );
});

test("Node's decoder understands our encoder's output", async () => {
  const server = createHttp2();
  const got = new Promise<IncomingHttpHeaders>((resolve) =>
    server.on("stream", (_, headers) => resolve(headers)),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };

  const value = "v".repeat(300);
  const block = encodeHeaders({
    ":method": "POST",
    ":scheme": "http",
    ":path": "/p",
    ":authority": "a",
    "x-long": value,
  });
  const socket = connectTcp(port, "127.0.0.1");
  socket.write(
    Buffer.concat([
      Buffer.from(PREFACE),
      settingsFrame([]),
      encodeFrame(FRAME.headers, FLAG.endHeaders, 1, block),
    ]),
  );

  const headers = await got;
  assert.deepEqual([headers[":path"], headers["x-long"]], ["/p", value]);
  socket.destroy();
  server.close();
});
