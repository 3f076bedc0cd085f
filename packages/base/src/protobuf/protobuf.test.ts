import assert from "node:assert/strict";
import { test } from "node:test";
import { Reader, WireError } from "./reader.ts";
import { Writer } from "./writer.ts";

const allocators: Record<string, (sizeBytes: number) => Uint8Array> = {
  "Node's Buffer": (sizeBytes) => Buffer.allocUnsafe(sizeBytes),
  "a plain array": (sizeBytes) => new Uint8Array(sizeBytes),
};
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

for (const [name, allocate] of Object.entries(allocators)) {
  const writer = () => new Writer(allocate, 1);

  test(`${name}: every value round-trips`, () => {
    const numbers = [
      0,
      1,
      127,
      128,
      2 ** 31 - 1,
      2 ** 31,
      2 ** 49,
      Number.MAX_SAFE_INTEGER,
      -1,
      -(2 ** 31),
      Number.MIN_SAFE_INTEGER,
    ];
    const ids = ["0", "1", "9007199254740993", "-9223372036854775808", "9223372036854775807", "-5"];
    const texts = ["", "a", "é😀", "\ufeffmark", "x".repeat(64), "x".repeat(300), "é".repeat(70)];

    const w = writer();
    for (const value of numbers) w.varint(value);
    for (const value of ids) w.decimal(value);
    for (const value of texts) w.string(value);
    w.double(-1.5)
      .sized(Uint8Array.of(1, 0, 255))
      .varint(3)
      .raw(Uint8Array.of(0x61, 0xff, 0));

    const r = new Reader(w.finish());
    const got = [
      numbers.map(() => r.int()),
      ids.map(() => r.id()),
      texts.map(() => r.text()),
      r.double(),
      [...r.bytes()],
      r.latin1(),
      r.done,
    ];
    assert.deepEqual(got, [numbers, ids, texts, -1.5, [1, 0, 255], "a\xff\0", true]);
  });

  test(`${name}: an embedded message is moved if its length prefix needs more bytes`, () => {
    for (const size of [0, 1, 127, 128, 16_383, 16_384, 2_100_000]) {
      const bytes = new Uint8Array(size).fill(7);
      const nested = writer()
        .message(0x0a, () => {})
        .message(0x0a, () => {})
        .int(0x18, 5);
      assert.equal(hex(nested.finish()), "0a000a001805");
      const inner = writer().varint(0x12).sized(bytes).finish();
      const whole = writer();
      const start = whole.begin(0x0a);
      whole.varint(0x12).sized(bytes).end(start).int(0x18, 5);
      assert.equal(
        Buffer.compare(whole.finish(), writer().bytes(0x0a, inner).int(0x18, 5).finish()),
        0,
        `${size} bytes`,
      );
    }
  });

  test(`${name}: an embedded message is the same whatever length was expected`, () => {
    for (const size of [0, 126, 128, 16_383, 16_384]) {
      const inner = new Uint8Array(size).fill(7);
      const desired = hex(writer().varint(0x0a).sized(inner).int(0x18, 5).finish());
      for (const expected of [0, 127, 128, 16_383, 16_384, 5_000_000]) {
        const whole = writer();
        whole.message(0x0a, () => void whole.raw(inner), expected).int(0x18, 5);
        assert.equal(hex(whole.finish()), desired, `${size} bytes, ${expected} expected`);
      }
    }
  });
}

test("zero-valued fields are omitted", () => {
  const w = new Writer((sizeBytes) => new Uint8Array(sizeBytes));
  w.int(0x08, 0)
    .bool(0x10, false)
    .id(0x18, "0")
    .bytes(0x22, new Uint8Array())
    .text(0x2a, "")
    .latin1(0x32, "");
  assert.equal(w.length, 0);
});

test("unsigned numbers beyond 2^63 keep their value", () => {
  const w = new Writer((sizeBytes) => new Uint8Array(sizeBytes)).decimal("18446744073709551615");
  assert.equal(new Reader(w.finish()).uid(), "18446744073709551615");
  assert.equal(new Reader(w.finish()).id(), "-1");
});

const MALFORMED: [what: string, bytes: string, message: RegExp][] = [
  ["an unterminated varint", `08${"ff".repeat(11)}`, /integer overflow/],
  ["a truncated varint", "08ff", /unexpected EOF/],
  ["a truncated bytes field", "0a05ff", /unexpected EOF/],
  ["a negative length", `0a${"ff".repeat(9)}01`, /unexpected EOF/],
  ["a truncated double", "0900", /unexpected EOF/],
  ["field 0", "0200", /illegal tag 0 \(wire type 2\)/],
  ["a group", "0b", /illegal wireType 3/],
];
for (const [what, bytes, message] of MALFORMED) {
  test(`${what} is rejected`, () => {
    const r = new Reader(Buffer.from(bytes, "hex"));
    const read = () => {
      for (let tag = r.tag(); tag !== 0; tag = r.tag()) r.skip(tag);
    };
    assert.throws(read, (error) => error instanceof WireError && message.test(error.message));
  });
}
