import { ipToBytes, parseIp } from "@flotilla/base";
import type { Record } from "./records.ts";

/** Codes of the supported record types (IANA DNS parameters). */
const TYPES: { [T in Record["type"]]: number } = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
};
const CLASS_IN = 1;
const POINTER_LIMIT = 0x4000;

export interface Message {
  id: number;
  flags: number;
  /**
   * The question's bytes exactly as they were received. Some clients check that upper and lower
   * case come back unchanged.
   */
  question: Buffer;
  sections: [
    answers: readonly Record[],
    authorities: readonly Record[],
    additionals: readonly Record[],
  ];
  /**
   * UDP payload size for the OPT record. Undefined if the query had no OPT record, in which case
   * the response must have none.
   */
  ednsSizeBytes: number | undefined;
}

/**
 * Encodes a whole message. Names are compressed (RFC 1035 section 4.1.4), so that more records fit
 * into a datagram.
 */
export function encodeMessage(message: Message): Buffer {
  const writer = new Writer();
  const { sections, ednsSizeBytes } = message;
  writer.u16(message.id);
  writer.u16(message.flags);
  writer.u16(1);
  writer.u16(sections[0].length);
  writer.u16(sections[1].length);
  writer.u16(sections[2].length + (ednsSizeBytes === undefined ? 0 : 1));
  writer.question(message.question);
  for (const section of sections) for (const record of section) writer.record(record);
  if (ednsSizeBytes !== undefined) {
    writer.bytes([0, 0, 41]); // root name, OPT
    writer.u16(ednsSizeBytes);
    writer.bytes([0, 0, 0, 0, 0, 0]);
  }
  return writer.done();
}

class Writer {
  private buffer = Buffer.allocUnsafe(1024);
  private at = 0;
  /**
   * Offset at which each name begins that has been written so far. Later occurrences point to it.
   */
  private readonly names = new Map<string, number>();

  done(): Buffer {
    return this.buffer.subarray(0, this.at);
  }

  bytes(data: ArrayLike<number>): void {
    this.ensureCapacity(data.length);
    this.buffer.set(data, this.at);
    this.at += data.length;
  }

  u16(value: number): void {
    this.ensureCapacity(2);
    this.at = this.buffer.writeUInt16BE(value, this.at);
  }

  u32(value: number): void {
    this.ensureCapacity(4);
    this.at = this.buffer.writeUInt32BE(value >>> 0, this.at);
  }

  /** Copies the question; later names may point into it. */
  question(data: Buffer): void {
    let offset = 0;
    const labels: [label: string, at: number][] = [];
    for (let size = data.readUInt8(0); size > 0; size = data.readUInt8(offset)) {
      labels.push([data.toString("latin1", offset + 1, offset + 1 + size), this.at + offset]);
      offset += size + 1;
    }
    labels.forEach(([, at], i) => {
      this.names.set(
        labels
          .slice(i)
          .map(([label]) => label)
          .join("."),
        at,
      );
    });
    this.bytes(data);
  }

  name(name: string, { compress = true } = {}): void {
    let rest = name.replace(/\.$/, "");
    while (rest !== "") {
      const known = compress ? this.names.get(rest) : undefined;
      if (known !== undefined) {
        this.u16(0xc000 | known);
        return;
      }
      if (this.at < POINTER_LIMIT && !this.names.has(rest)) this.names.set(rest, this.at);
      const dot = rest.indexOf(".");
      const label = Buffer.from(dot < 0 ? rest : rest.slice(0, dot), "latin1").subarray(0, 63);
      this.bytes([label.length]);
      this.bytes(label);
      rest = dot < 0 ? "" : rest.slice(dot + 1);
    }
    this.bytes([0]);
  }

  record(record: Record): void {
    this.name(record.name);
    this.u16(TYPES[record.type]);
    this.u16(CLASS_IN);
    this.u32(record.ttl);
    this.u16(0);
    const start = this.at;
    this.data(record);
    this.buffer.writeUInt16BE(this.at - start, start - 2);
  }

  private data(record: Record): void {
    switch (record.type) {
      case "A":
        this.bytes(record.data.split(".").map(Number));
        break;
      case "AAAA":
        this.bytes(ipv6Bytes(record.data));
        break;
      case "TXT":
        this.bytes([Math.min(255, record.data.length)]);
        this.bytes(Buffer.from(record.data, "latin1").subarray(0, 255));
        break;
      case "SRV":
        for (const value of [record.data.priority, record.data.weight, record.data.port]) {
          this.u16(value);
        }
        this.name(record.data.target, { compress: false }); // RFC 2782
        break;
      case "SOA": {
        const { mname, rname, serial, refresh, retry, expire, minimum } = record.data;
        this.name(mname);
        this.name(rname);
        for (const value of [serial, refresh, retry, expire, minimum]) this.u32(value);
        break;
      }
      default:
        this.name(record.data);
    }
  }

  private ensureCapacity(size: number): void {
    if (this.at + size <= this.buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(this.buffer.length * 2, this.at + size));
    this.buffer.copy(larger, 0, 0, this.at);
    this.buffer = larger;
  }
}

/** Converts an IPv6 address, such as "fd00::5" or "::ffff:10.0.0.1", to its 16 bytes. */
function ipv6Bytes(text: string): number[] {
  const ip = parseIp(text.replace(/%.*/, "")); // a hosts file may name a zone, as in fe80::1%eth0
  return ip ? [...ipToBytes(ip)] : [];
}

/**
 * Returns the bytes of a query's only question, or undefined if it is malformed or has a compressed
 * name.
 */
export function questionBytes(query: Buffer): Buffer | undefined {
  let at = 12;
  while (at < query.length && query[at] !== 0) {
    if (query.readUInt8(at) > 63) return undefined;
    at += query.readUInt8(at) + 1;
  }
  return at + 5 <= query.length ? query.subarray(12, at + 5) : undefined;
}
