// Clients without retries. They use only Node.js, so they share no behavior with either side.
import type { Socket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { on, once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const INTERVAL_MS = 100;
/** Longer than the seven seconds after which etcd gives up on a write. */
const API_TIMEOUT_MS = 8000;
/** Long enough for one retransmission of a SYN. */
export const SERVICE_TIMEOUT_MS = 2000;

/** Sends its request number `index`. Resolves to the kind of error, or undefined after a success. */
export type Client = (index: number) => Promise<string | undefined>;

export interface Sample {
  startMs: number;
  endMs: number;
  error?: string | undefined;
}

type Request = https.RequestOptions & { body?: object; timeoutMs?: number };

export async function open(url: string, { body, ...options }: Request): Promise<IncomingMessage> {
  const headers = { "content-type": "application/json" };
  const request = (url.startsWith("https:") ? https : http).request(url, { headers, ...options });
  request.on("error", () => {}); // after the headers, the response reports it
  request.end(body && JSON.stringify(body));

  const [response] = await once(request, "response");
  return response;
}

async function attempt(
  timeoutMs: number,
  request: (signal: AbortSignal) => ReturnType<Client>,
): ReturnType<Client> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    return await request(signal);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (!code) throw error;
    return signal.aborted ? "timeout" : code;
  }
}

/** Sends one HTTP request, and names its error without what differs from run to run. */
export const send = (url: string, { timeoutMs = API_TIMEOUT_MS, ...request }: Request) =>
  attempt(timeoutMs, async (signal) => {
    const response = await open(url, { ...request, signal });
    const body = await text(response);
    const { statusCode = 0, headers } = response;
    if (statusCode < 300) return undefined;

    const isStatus = headers["content-type"]?.startsWith("application/json");
    const message: string = isStatus ? JSON.parse(body).message : summarizeText(body);
    const retry = headers["retry-after"] ? " with Retry-After" : "";
    return `${statusCode}${retry} ${message.replaceAll(/\b\d[\d.:]*\b/g, "N")}`.trim();
  });

/** A server that starts fails a changing subset of its checks, so only the first one is named. */
const summarizeText = (body: string): string => /^\[-\][a-z]+/m.exec(body)?.[0] ?? body;

/** Sends a datagram on a connected socket, and waits for its echo. */
export const ping = (socket: Socket, index: number) =>
  attempt(SERVICE_TIMEOUT_MS, async (signal) => {
    socket.send(String(index));
    for await (const [reply] of on(socket, "message", { signal })) {
      if (String(reply) === String(index)) break;
    }
    return undefined;
  });

/** Sends one DNS query from a new port. */
export const resolve = (server: string, name: string) =>
  attempt(SERVICE_TIMEOUT_MS, async (signal) => {
    const resolver = new Resolver({ timeout: 2 * SERVICE_TIMEOUT_MS, tries: 1 });
    signal.addEventListener("abort", () => resolver.cancel());
    resolver.setServers([server]);
    await resolver.resolve4(name);
    return undefined;
  });

/** Starts requests on schedule, whether or not the earlier ones have ended. */
export async function repeat(client: Client, stop: AbortSignal): Promise<Sample[]> {
  const samples: Promise<Sample>[] = [];
  while (!stop.aborted) {
    const startMs = performance.now();
    const toSample = (error?: string) => ({ startMs, endMs: performance.now(), error });
    samples.push(client(samples.length).then(toSample));
    await sleep(INTERVAL_MS);
  }
  return Promise.all(samples);
}

/** Passes on the events of a watch, and resolves to how it ended: "EOF" or an error code. */
export async function watch(
  url: string,
  request: Request,
  onEvent: (event: { type: string; object: any }) => void,
): Promise<string> {
  try {
    const input = await open(url, request);
    for await (const line of createInterface({ input })) onEvent(JSON.parse(line));
    return "EOF";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (!code) throw error;
    return code;
  }
}
