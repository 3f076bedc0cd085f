// Clients without retries. They use only Node.js, so they share no behavior with either side.
import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const INTERVAL_MS = 100;
/** Longer than the seven seconds after which etcd gives up on a write. */
const TIMEOUT_MS = 8000;

export interface Sample {
  endMs: number;
  /** Undefined after a success. */
  error?: string;
}

type Request = https.RequestOptions & { body?: object };

async function open(url: string, { body, ...options }: Request): Promise<IncomingMessage> {
  const headers = { "content-type": "application/json" };
  const request = (url.startsWith("https:") ? https : http).request(url, { headers, ...options });
  request.on("error", () => {}); // after the headers, the response reports it
  request.end(body && JSON.stringify(body));

  const [response] = await once(request, "response");
  return response;
}

/** Sends one request, and names its error without what differs from run to run. */
export async function send(url: string, request: Request): Promise<Sample> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const response = await open(url, { ...request, signal });
    const body = await text(response);
    const { statusCode = 0 } = response;
    if (statusCode < 300) return { endMs: performance.now() };

    const message = /"message":\s*"(.*?)(?: desc = |")/.exec(body)?.[1] ?? "";
    return { endMs: performance.now(), error: `${statusCode} ${message.replaceAll(/\d+/g, "N")}` };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (!code) throw error;
    return { endMs: performance.now(), error: signal.aborted ? "timeout" : code };
  }
}

/** Starts a request on schedule, whether or not the earlier ones have ended. */
export async function repeat(
  request: (index: number) => Promise<Sample>,
  stop: AbortSignal,
): Promise<Sample[]> {
  const samples: Promise<Sample>[] = [];
  while (!stop.aborted) {
    samples.push(request(samples.length));
    await sleep(INTERVAL_MS);
  }
  return Promise.all(samples);
}

/** Resolves to whether the server has ended a watch before `stop`. */
export async function watch(url: string, request: Request, stop: AbortSignal): Promise<boolean> {
  await Promise.allSettled([open(url, { ...request, signal: stop }).then(text)]);
  return !stop.aborted;
}
