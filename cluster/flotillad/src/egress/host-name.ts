import { familyOf } from "@flotilla/base";
import { AUTHORITATIVE_ANSWER, decode, encode } from "dns-packet";

/** The name at which pods reach the host, as `host.minikube.internal` and `host.docker.internal` elsewhere. */
export const HOST_NAME = "host.flotilla.internal";

const CACHE_S = 60;

/**
 * Answers a DNS question for the host's name with its address. Returns undefined if the question is for another name or malformed.
 * Questions for records of another type than the address get an answer without records.
 */
export function answerHostName(question: Buffer, address: string): Buffer | undefined {
  try {
    const { id, flags = 0, questions = [] } = decode(question);
    const [asked] = questions;
    if (questions.length !== 1 || asked!.name.toLowerCase() !== HOST_NAME) return undefined;
    const type = familyOf(address) === "IPv6" ? "AAAA" : "A";
    const answers = asked!.type === type ? [{ type, name: asked!.name, ttl: CACHE_S, data: address } as const] : [];
    return encode({ type: "response", id, flags: flags | AUTHORITATIVE_ANSWER, questions, answers });
  } catch {
    return undefined; // the packet is malformed, which the host's name servers will say
  }
}
