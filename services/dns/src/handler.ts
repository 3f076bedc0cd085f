import { type Clock, type Logger, type Random, randomInt } from "@flotilla/base";
import packet from "dns-packet";
import { normalize } from "./corefile/names.ts";
import { restoreNames, rewriteName } from "./corefile/rewrite.ts";
import type { AnsweredBy } from "./forwarder.ts";
import type { DnsMetrics } from "./metrics.ts";
import type { Answer, Question, Record } from "./records.ts";
import { blockFor, type ServerBlock } from "./server-block.ts";
import type { Transport } from "./upstream.ts";
import {
  decodeQuery,
  encodeError,
  encodeReply,
  type Query,
  replyLimit,
  withoutRecords,
} from "./wire.ts";

/** Maximum length of a CNAME chain. */
const MAX_CNAME_CHAIN = 8;

export interface HandlerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  metrics: DnsMetrics;
  /** Returns the current server blocks. */
  blocks: () => readonly ServerBlock[];
}

/**
 * Handles one message. Resolves to undefined if it must be dropped. `family` is 1 for IPv4 and 2
 * for IPv6.
 */
export type Handler = (
  message: Buffer,
  transport: Transport,
  family?: "1" | "2",
) => Promise<Buffer | undefined>;

export function createHandler(deps: HandlerDeps): Handler {
  const { clock, metrics, log } = deps;

  return async (message, transport, family = "1") => {
    const query = decodeQuery(message);
    if (!query) return undefined;
    if ("malformed" in query) return encodeError(query.malformed, "FORMERR");

    const startMs = clock.monotonic();
    const block = blockFor(deps.blocks(), query.question.name);
    const answeredBy = { plugin: "" };
    let reply: Buffer;
    try {
      reply = await answer(deps, block, query, message, transport, answeredBy);
    } catch (error) {
      metrics.panics.inc();
      throw error;
    }

    const seconds = (clock.monotonic() - startMs) / 1000;
    const { type, name } = query.question;
    const rcode = reply.readUInt8(3) & 15;
    const zone = `${block?.zones[0] ?? "dropped"}.`;
    const { plugin } = answeredBy;
    metrics.handled({
      transport,
      family,
      type,
      zone,
      plugin,
      rcode,
      queryBytes: message.length,
      replyBytes: reply.length,
      seconds,
    });

    if (block?.settings.log) {
      log.info("query", { name, type, transport, rcode, bytes: reply.length, seconds });
    }
    return reply;
  };
}

async function answer(
  deps: HandlerDeps,
  block: ServerBlock | undefined,
  query: Query,
  message: Buffer,
  transport: Transport,
  answeredBy: AnsweredBy,
): Promise<Buffer> {
  if (query.opcode !== 0) return encodeError(query.id, "NOTIMP", query);
  if (!block) return encodeError(query.id, "REFUSED", query);
  const original = query.question.name;
  const name =
    block.settings.rewrites.length > 0 ? rewriteName(block.settings.rewrites, original) : original;
  const renamed = normalize(name) !== normalize(original);
  const question = renamed ? { ...query.question, name } : query.question;
  const local = block.answer(question, answeredBy);
  if (!local) {
    const reply = await block
      .forwarder(name)
      ?.forward(renamed ? encodeQuestion(question, query) : message, transport, answeredBy);
    if (!reply) return encodeError(query.id, failureRcode(name), query);
    const restored = renamed ? renameReply(reply, query, normalize(name)) : reply;
    // A reply received over TCP or TLS may exceed the client's UDP payload size.
    return restored.length > replyLimit(query, transport)
      ? withoutRecords(restored, query)
      : restored;
  }
  if (local.cnameTarget !== undefined) await resolveCname(deps, question, local, local.cnameTarget);
  if (renamed) local.answers = restoreNames(local.answers, normalize(name), original);
  if (block.settings.shuffle) shuffle(local.answers, deps.random);
  return encodeReply(query, local, replyLimit(query, transport));
}

/**
 * Returns the response code for a query that couldn't be forwarded. Reverse lookups of private
 * addresses fail upstream, because no public server knows them. They get NXDOMAIN instead of
 * SERVFAIL.
 */
function failureRcode(name: string): "NXDOMAIN" | "SERVFAIL" {
  return /\.(10|127|168\.192|(1[6-9]|2\d|3[01])\.172)\.in-addr\.arpa\.?$/i.test(name)
    ? "NXDOMAIN"
    : "SERVFAIL";
}

/** Adds the addresses of an ExternalName's target to the answer, if they can be resolved. */
async function resolveCname(
  deps: HandlerDeps,
  original: Question,
  into: Answer,
  target: string,
): Promise<void> {
  let next: string | undefined = target;
  for (let hops = 0; next !== undefined && hops < MAX_CNAME_CHAIN; hops++) {
    const question: Question = { ...original, name: next };
    const block = blockFor(deps.blocks(), next);
    const local = block?.answer(question);
    next = local?.cnameTarget;
    into.answers.push(...(local ? local.answers : await queryUpstream(block, question)));
  }
}

async function queryUpstream(
  block: ServerBlock | undefined,
  question: Question,
): Promise<Record[]> {
  const reply = await block?.forwarder(question.name)?.forward(encodeQuestion(question), "udp");
  if (!reply) return [];
  const records = packet.decode(reply).answers as Record[] | undefined;
  return (records ?? []).filter((r) => r.type === question.type || r.type === "CNAME");
}

function encodeQuestion(
  { type, name }: Question,
  { id, ednsSizeBytes }: { id: number; ednsSizeBytes?: number } = { id: 0 },
): Buffer {
  const opt = {
    type: "OPT",
    name: ".",
    udpPayloadSize: ednsSizeBytes,
    flags: 0,
    options: [],
    // The types of dns-packet require more fields of an OPT record than it needs.
  } as unknown as packet.Answer;
  const questions = [{ type: type as "A", class: "IN" as const, name }];
  return packet.encode({
    type: "query",
    id,
    flags: packet.RECURSION_DESIRED,
    questions,
    additionals: ednsSizeBytes ? [opt] : [],
  });
}

/** Restores the original query name in an upstream reply. */
function renameReply(reply: Buffer, query: Query, rewritten: string): Buffer {
  const message = packet.decode(reply);
  const answers = restoreNames(
    (message.answers ?? []) as Record[],
    rewritten,
    query.question.name,
  ) as packet.Answer[];
  const questions = [{ type: query.question.type as "A", name: query.question.name }];
  const encoded = packet.encode({ ...message, questions, answers });
  // The flags and the response code, which dns-packet doesn't fully preserve.
  reply.copy(encoded, 2, 2, 4);
  return encoded;
}

/** Shuffles the address records, because many clients use the first one. CNAMEs stay in front. */
function shuffle(records: Record[], random: Random): void {
  const start = records.findLastIndex((r) => r.type === "CNAME") + 1;
  for (let i = records.length - 1; i > start; i--) {
    const j = start + randomInt(random, i - start + 1);
    [records[i], records[j]] = [records[j]!, records[i]!];
  }
}
