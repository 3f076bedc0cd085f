import packet from "dns-packet";
import { encodeMessage, questionBytes } from "./encode.ts";
import type { Answer, Question, Rcode } from "./records.ts";

/** The advertised EDNS UDP payload size, which fits into one Ethernet frame (DNS flag day 2020). */
export const EDNS_SIZE_BYTES = 1232;
const PLAIN_SIZE_BYTES = 512; // RFC 1035
/**
 * The maximum size of a query. Real queries have a few hundred bytes, even with padding and a
 * signature.
 */
export const MAX_QUERY_BYTES = 4_096;
const REPLY_FLAG = 0x8000;
const RCODES: { [C in Rcode]: number } = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
};

export interface Query {
  id: number;
  question: Question;
  /** The question's bytes as they were received. */
  raw: Buffer;
  recursionDesired: boolean;
  /**
   * Largest datagram that the client accepts, in bytes. Undefined if the client doesn't use EDNS.
   */
  ednsSizeBytes?: number;
  opcode: number;
}

/**
 * Decodes a query. Returns undefined if the message must be dropped, and only its ID as `malformed`
 * if it gets a FORMERR.
 */
export function decodeQuery(data: Buffer): Query | { malformed: number } | undefined {
  // too short, or a reply
  if (data.length < 12 || (data.readUInt8(2) & 0x80) !== 0) return undefined;
  const id = data.readUInt16BE(0);
  if (data.length > MAX_QUERY_BYTES || !hasPlausibleCounts(data)) return { malformed: id };
  try {
    const message = packet.decode(data);
    const question = message.questions?.[0];
    const raw = questionBytes(data);
    if (!question || !raw || message.questions?.length !== 1) return { malformed: id };
    const opt = message.additionals?.find((a) => a.type === "OPT") as
      | { udpPayloadSize?: number }
      | undefined;
    return {
      id,
      question: question as Question,
      raw,
      recursionDesired: (data.readUInt8(2) & 1) === 1,
      opcode: (data.readUInt8(2) >> 3) & 15,
      ...(opt ? { ednsSizeBytes: Math.max(PLAIN_SIZE_BYTES, opt.udpPayloadSize ?? 0) } : {}),
    };
  } catch {
    return { malformed: id }; // dns-packet throws errors of several kinds for invalid messages
  }
}

/**
 * Returns whether a query has one question, and no more records than NOTIFY, IXFR, EDNS and TSIG
 * need, as CoreDNS requires too. Each name may lead through a chain of compression pointers, so
 * thousands of them would take quadratic time to decode.
 */
const hasPlausibleCounts = (data: Buffer): boolean =>
  data.readUInt16BE(4) === 1 && // questions
  data.readUInt16BE(6) <= 1 && // answers
  data.readUInt16BE(8) <= 1 && // authority records
  data.readUInt16BE(10) <= 2; // additional records

/**
 * Encodes a reply. If it is longer than `limitBytes`, records are left out and the flag TC is set
 * (RFC 2181 section 9).
 */
export function encodeReply(query: Query, answer: Answer, limitBytes: number): Buffer {
  const parts = {
    answers: answer.answers,
    authorities: answer.authorities,
    additionals: answer.additionals,
  };
  const full = encode(query, answer, parts);
  if (full.length <= limitBytes) return full;

  const bare = encode(query, answer, { ...parts, additionals: [] });
  // A reply without additional records doesn't count as truncated.
  if (bare.length <= limitBytes) return bare;
  if (parts.answers.length === 0) return bare;

  const truncated = (count: number) =>
    encode(
      query,
      answer,
      { answers: parts.answers.slice(0, count), authorities: [], additionals: [] },
      { truncated: true },
    );

  // A binary search, because a headless Service may have thousands of records.
  let fitting = 0;
  let tooMany = parts.answers.length;
  while (tooMany - fitting > 1) {
    const middle = (fitting + tooMany) >> 1;
    if (truncated(middle).length <= limitBytes) {
      fitting = middle;
    } else {
      tooMany = middle;
    }
  }
  return truncated(fitting);
}

export function replyLimit(query: Query, transport: "udp" | "tcp"): number {
  if (transport === "tcp") return 65_535;
  return Math.min(query.ednsSizeBytes ?? PLAIN_SIZE_BYTES, 4_096);
}

/**
 * Returns a reply without its records and with the TC flag set, so that the client retries over
 * TCP.
 */
export function withoutRecords(reply: Buffer, query: Query): Buffer {
  const header = Buffer.from(reply.subarray(0, 12)).fill(0, 6);
  header[2] = header.readUInt8(2) | 2;
  return Buffer.concat([header, query.raw]);
}

export function encodeError(id: number, rcode: Rcode, query?: Query): Buffer {
  const empty: Answer = {
    rcode,
    authoritative: false,
    answers: [],
    authorities: [],
    additionals: [],
  };
  if (query) return encodeReply(query, empty, PLAIN_SIZE_BYTES);
  const header = Buffer.alloc(12);
  header.writeUInt16BE(id, 0);
  header.writeUInt16BE(REPLY_FLAG | RCODES[rcode], 2);
  return header;
}

function encode(
  query: Query,
  answer: Answer,
  parts: Pick<Answer, "answers" | "authorities" | "additionals">,
  { truncated = false } = {},
): Buffer {
  const flags =
    (answer.authoritative ? 1 << 10 : 0) |
    (truncated ? 1 << 9 : 0) |
    (query.recursionDesired ? 1 << 8 : 0) |
    (1 << 7) |
    RCODES[answer.rcode];
  return encodeMessage({
    id: query.id,
    flags: REPLY_FLAG | (query.opcode << 11) | flags,
    question: query.raw,
    sections: [parts.answers, parts.authorities, parts.additionals],
    ednsSizeBytes: query.ednsSizeBytes === undefined ? undefined : EDNS_SIZE_BYTES,
  });
}
