import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { allCaptures, type Clock, dnsFailure } from "@flotilla/base";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { answerHostName } from "./host-name.ts";

const HEADER_BYTES = 2;
const MAX_QUERY_BYTES = 4096;
/**
 * Timeout per nameserver. resolv.conf(5) defaults to 5 s, but the client in the cluster has its own
 * timeout.
 */
const QUERY_TIMEOUT_MS = 900;
/**
 * After this many consecutive failures, a nameserver is skipped for `SKIP_MS`. A single slow
 * response doesn't count.
 */
const MAX_FAILURES = 2;
const SKIP_MS = 5000;
const DNS_PORT = 53;

/** Returns the addresses in the `nameserver` lines of a resolv.conf(5). */
export function nameServers(text: string): string[] {
  return allCaptures(/^\s*nameserver\s+([0-9a-fA-F.:]+)\s*$/gm, text, 1).map(
    ([address]) => address,
  );
}

/** Returns the response to a DNS query. */
export type Resolver = (query: Buffer) => Promise<Buffer>;

/** Forwards queries over UDP to the host's nameservers, also those that only the host can reach. */
export function createHostResolver(clock: Clock): Resolver {
  const forward = createForwarder(clock, (server, query) => queryServer(clock, server, query));
  return (query) => forward(hostNameServers(), query);
}

/**
 * Resolves HOST_NAME for the cluster, and passes its other queries to `resolve`. The relay sends
 * queries to the Unix socket `path` with DNS-over-TCP framing.
 */
export async function serveHostDns(
  path: string,
  hostAddress: string,
  resolve: Resolver,
): Promise<Server> {
  const respond = async (query: Buffer) => answerHostName(query, hostAddress) ?? resolve(query);

  const server = createServer((client) => {
    let received = Buffer.alloc(0);
    client.on("error", () => client.destroy());

    client.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < HEADER_BYTES) return;
      const size = received.readUInt16BE(0);
      if (size > MAX_QUERY_BYTES) return void client.destroy();
      if (received.length < HEADER_BYTES + size) return;

      client.pause();
      respond(received.subarray(HEADER_BYTES, HEADER_BYTES + size)).then(
        (response) => {
          const header = Buffer.alloc(HEADER_BYTES);
          header.writeUInt16BE(response.length);
          client.end(Buffer.concat([header, response]));
        },
        () => client.destroy(),
      );
    });
  });

  await listenUnix(server, path);
  return server;
}

/**
 * Returns the host's nameservers. The file is read for each query, because they change when a
 * laptop switches networks.
 */
export function hostNameServers(resolvConf = "/etc/resolv.conf"): string[] {
  try {
    return nameServers(readFileSync(resolvConf, "utf8"));
  } catch {
    // As for the C library's resolver, a file that is missing or unreadable lists no servers.
    return [];
  }
}

/**
 * Tries the nameservers in order until one responds. Unresponsive servers are skipped for a while
 * (a circuit breaker), so that on an offline host most queries fail fast instead of timing out.
 */
export function createForwarder(
  clock: Clock,
  exchange: (server: string, query: Buffer) => Promise<Buffer>,
) {
  const failing = new Map<string, { failures: number; untilMs: number }>();

  const recordFailure = (server: string) => {
    const failures = (failing.get(server)?.failures ?? 0) + 1;
    failing.set(server, {
      failures,
      untilMs: failures < MAX_FAILURES ? 0 : clock.monotonic() + SKIP_MS,
    });
  };

  return async (servers: readonly string[], query: Buffer): Promise<Buffer> => {
    for (const server of servers) {
      const state = failing.get(server);
      if (state && state.untilMs > clock.monotonic()) continue;

      // Half-open: this query probes the server, and other queries skip it until it responds.
      if (state && state.failures >= MAX_FAILURES) recordFailure(server);
      try {
        const response = await exchange(server, query);
        failing.delete(server);
        return response;
      } catch {
        // On any error, try the next server. If all fail, the client gets SERVFAIL.
        recordFailure(server);
      }
    }

    return Buffer.from(dnsFailure(query));
  };
}

function queryServer(clock: Clock, server: string, query: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const udp = createSocket(server.includes(":") ? "udp6" : "udp4");
    const timer = clock.setTimeout(
      () => done(new Error(`${server}: no response`)),
      QUERY_TIMEOUT_MS,
    );
    const done = (result: Error | Buffer) => {
      timer.cancel();
      udp.close();
      if (result instanceof Error) {
        reject(result);
      } else {
        resolve(result);
      }
    };
    udp.once("error", done);
    udp.on("message", (response) => {
      // Ignore responses with another ID: they are late responses to earlier queries, or spoofed.
      if (response.length >= 2 && response.readUInt16BE(0) === query.readUInt16BE(0)) {
        done(response);
      }
    });
    udp.connect(DNS_PORT, server, () => udp.send(query));
  });
}
