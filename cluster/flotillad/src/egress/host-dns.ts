import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { type Clock, dnsFailure } from "@flotilla/base";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { answerHostName } from "./host-name.ts";

const HEADER_BYTES = 2;
const QUESTION_BYTES_MAX = 4096;
/** Time to wait for one name server. resolv.conf(5) has 5 s, but the program that asked inside of the cluster has its own time-out. */
const TRY_TIMEOUT_MS = 900;
/** A name server that left this many questions in a row unanswered isn't asked for `SILENT_MS`. A single slow answer doesn't count. */
const MISSED_MAX = 2;
const SILENT_MS = 5000;
const DNS_PORT = 53;

/** The addresses in the `nameserver` lines of a resolv.conf(5). */
export function nameServers(text: string): string[] {
  return [...text.matchAll(/^\s*nameserver\s+([0-9a-fA-F.:]+)\s*$/gm)].map((match) => match[1]!);
}

/**
 * Lets the cluster use the host's name servers, also those that only answer the host itself, and know the host by a name. The relay passes questions to the unix
 * socket `path`, in the framing of DNS over TCP, and this server asks the name servers over UDP.
 */
export async function serveHostDns(path: string, clock: Clock, hostAddress: string, resolvConf = "/etc/resolv.conf"): Promise<Server> {
  const askInTurn = createAsker(clock, (server, question) => askOne(clock, server, question));
  const answerTo = async (question: Buffer) => answerHostName(question, hostAddress) ?? askInTurn(hostNameServers(resolvConf), question);
  const server = createServer((client) => {
    let seen = Buffer.alloc(0);
    client.on("error", () => client.destroy());
    client.on("data", (chunk: Buffer) => {
      seen = Buffer.concat([seen, chunk]);
      if (seen.length < HEADER_BYTES) return;
      const size = seen.readUInt16BE(0);
      if (size > QUESTION_BYTES_MAX) return void client.destroy();
      if (seen.length < HEADER_BYTES + size) return;
      client.pause();
      answerTo(seen.subarray(HEADER_BYTES, HEADER_BYTES + size)).then(
        (answer) => {
          const header = Buffer.alloc(HEADER_BYTES);
          header.writeUInt16BE(answer.length);
          client.end(Buffer.concat([header, answer]));
        },
        () => client.destroy(),
      );
    });
  });
  await listenUnix(server, path);
  return server;
}

/** The host's name servers. The file is read for each question, because a laptop gets other ones when it changes networks. */
export function hostNameServers(resolvConf = "/etc/resolv.conf"): string[] {
  try {
    return nameServers(readFileSync(resolvConf, "utf8"));
  } catch {
    // As for the C library's resolver, a file that is missing or unreadable lists no servers.
    return [];
  }
}

/**
 * Asks one name server after another until one answers. Servers that are silent are left out for a while, so that on a host
 * without a network most questions fail at once instead of after a time-out.
 */
export function createAsker(clock: Clock, ask: (server: string, question: Buffer) => Promise<Buffer>) {
  const silent = new Map<string, { missed: number; until_ms: number }>();
  const miss = (server: string) => {
    const missed = (silent.get(server)?.missed ?? 0) + 1;
    silent.set(server, { missed, until_ms: missed < MISSED_MAX ? 0 : clock.monotonic() + SILENT_MS });
  };
  return async (servers: readonly string[], question: Buffer): Promise<Buffer> => {
    for (const server of servers) {
      const state = silent.get(server);
      if (state && state.until_ms > clock.monotonic()) continue;
      // The server was silent. This question tests it again. Until it is answered, other questions skip this server.
      if (state && state.missed >= MISSED_MAX) miss(server);
      try {
        const answer = await ask(server, question);
        silent.delete(server);
        return answer;
      } catch {
        // Whatever kept this server from answering, the next one may. If none does, the client gets SERVFAIL.
        miss(server);
      }
    }
    return Buffer.from(dnsFailure(question));
  };
}

function askOne(clock: Clock, server: string, question: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const udp = createSocket(server.includes(":") ? "udp6" : "udp4");
    const timer = clock.setTimeout(() => done(new Error(`${server}: no answer`)), TRY_TIMEOUT_MS);
    const done = (result: Error | Buffer) => {
      timer.cancel();
      udp.close();
      if (result instanceof Error) reject(result);
      else resolve(result);
    };
    udp.once("error", done);
    udp.on("message", (answer) => {
      // Only an answer with the question's id counts. Others are late answers to earlier questions, or forged.
      if (answer.length >= 2 && answer.readUInt16BE(0) === question.readUInt16BE(0)) done(answer);
    });
    udp.connect(DNS_PORT, server, () => udp.send(question));
  });
}
