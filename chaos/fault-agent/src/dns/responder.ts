import type { Random } from "@flotilla/base";
import type { DnsFault } from "@flotilla/rpc/control";
import { type Answer, decode, encode } from "dns-packet";
import { wildcard } from "../wildcard.ts";

const SERVFAIL = 2;
const RECURSION_AVAILABLE = 0x80;
const TTL_SECONDS = 5;

/**
 * Returns a function that builds the faulty response to a query, or returns undefined if the query
 * should reach the real server.
 */
export function faultyResponder(
  { patterns, random: isRandom }: DnsFault,
  random: Random,
): (message: Buffer) => Buffer | undefined {
  const tests = patterns.map((pattern) => wildcard(pattern.replace(/\.$/, "").toLowerCase()));
  return (message) => {
    const query = decodeOrUndefined(message);
    const question = query?.type === "query" ? query.questions?.[0] : undefined;
    if (
      !query ||
      !question ||
      (tests.length > 0 && !tests.some((matches) => matches(question.name.toLowerCase())))
    ) {
      return undefined;
    }
    const { id, questions } = query;
    if (!isRandom) {
      return encode({ type: "response", id, flags: RECURSION_AVAILABLE | SERVFAIL, questions });
    }
    const { name, type } = question;
    const answers: Answer[] =
      type === "A" || type === "AAAA"
        ? [{ name, type, ttl: TTL_SECONDS, data: address(type, random) }]
        : [];
    return encode({ type: "response", id, flags: RECURSION_AVAILABLE, questions, answers });
  };
}

function decodeOrUndefined(message: Buffer): ReturnType<typeof decode> | undefined {
  try {
    return decode(message);
  } catch {
    // The decoder throws arbitrary errors for malformed messages. Such packets pass through
    // unchanged.
    return undefined;
  }
}

function address(type: "A" | "AAAA", random: Random): string {
  if (type === "A") return random.bytes(4).join(".");
  return Buffer.from(random.bytes(16))
    .toString("hex")
    .replace(/.{4}(?=.)/g, "$&:");
}
