import { getIpFamily } from "@flotilla/base";
import { HOST_NAME } from "@flotilla/cluster-spec";
import { AUTHORITATIVE_ANSWER, decode, encode } from "dns-packet";

const TTL_SECONDS = 60;

/**
 * Responds to a DNS query for HOST_NAME. Returns undefined if the query is malformed or for another
 * name. A query for another record type gets an empty answer (NODATA).
 */
export function answerHostName(query: Buffer, address: string): Buffer | undefined {
  try {
    const { id, flags = 0, questions = [] } = decode(query);
    const [first] = questions;
    if (questions.length !== 1 || first?.name.toLowerCase() !== HOST_NAME) return undefined;
    const type = getIpFamily(address) === "IPv6" ? "AAAA" : "A";
    const answers =
      first.type === type
        ? [{ type, name: first.name, ttl: TTL_SECONDS, data: address } as const]
        : [];
    return encode({
      type: "response",
      id,
      flags: flags | AUTHORITATIVE_ANSWER,
      questions,
      answers,
    });
  } catch {
    return undefined; // malformed; the host's nameservers will report that
  }
}
