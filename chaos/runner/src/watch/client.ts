// The clients of HTTP loads and probes, for each protocol that runs over HTTP.
import type { HttpTarget } from "@flotilla/chaos-experiment";
import type { Client, RequestDeps } from "./attempt.ts";
import { createPool, type HttpCall, type HttpResult, prepareCall } from "./http.ts";
import { CheckError } from "./output.ts";
import { Session } from "./session.ts";

/** Stands for a value that differs in each request. A URL's path has it in percent-encoding. */
const ID_PLACEHOLDER = /\{\{id\}\}|%7B%7Bid%7D%7D/g;

/** Replaces `{{id}}` in a text. */
export const fillId = (text: string, id: string): string => text.replace(ID_PLACEHOLDER, id);

/** Returns whether some of a request's texts have `{{id}}`. */
export const hasId = (...texts: (string | undefined)[]): boolean =>
  texts.some((text = "") => fillId(text, "") !== text);

function fillCall(call: HttpCall, id: string): HttpCall {
  const { destination, headers, body } = call;
  const filled = Object.entries(headers).map(([name, value]) => [name, fillId(value, id)]);
  return {
    ...call,
    destination: { ...destination, url: new URL(fillId(destination.url.href, id)) },
    headers: Object.fromEntries(filled),
    body: body && fillId(body, id),
  };
}

/** A target whose expected status code may still be unknown. */
type Target = Omit<HttpTarget, "status"> & { status?: number | undefined };

export interface HttpSender {
  /**
   * Sends the request, in its session if it has one, and resolves to any response.
   * @param id replaces `{{id}}`
   */
  send: (id: string, signal: AbortSignal) => Promise<HttpResult>;
  close: () => void;
}

function createSender(call: HttpCall, target: Target, keptAlive: number, deps: RequestDeps) {
  const pool = createPool(call.destination, keptAlive, deps);
  const session = target.login && new Session(target.login, call, pool.send);
  const sender: HttpSender = {
    send(id, signal) {
      const request = (headers: Record<string, string>) =>
        pool.send(fillCall({ ...call, headers }, id), signal);
      return session ? session.send(request, target.status, signal) : request(call.headers);
    },
    close: pool.close,
  };
  return sender;
}

/**
 * Creates a client for plain HTTP that doesn't judge the responses.
 * @throws Error if there is no such Service
 */
export const createHttpSender = async (
  target: Target,
  keptAlive: number,
  deps: RequestDeps,
): Promise<HttpSender> => createSender(await prepareCall(target, deps), target, keptAlive, deps);

/** @throws CheckError unless a response has the expected text */
export function requireContents({ status, text }: HttpResult, contains: string | undefined): void {
  if (contains && !text.includes(contains)) {
    throw new CheckError(`HTTP ${status} without ${JSON.stringify(contains)}`, text);
  }
}

/**
 * Creates a client that sends a target's requests, and judges the responses.
 * @param keptAlive how many idle connections it keeps. With 0, every request has a new connection
 * @throws Error if there is no such Service
 */
export async function createHttpClient(
  target: HttpTarget,
  keptAlive: number,
  deps: RequestDeps,
): Promise<Client> {
  const call = await prepareCall(target, deps);
  if (target.grpc) {
    const { createGrpcClient } = await import("./grpc.ts");
    return createGrpcClient(call, target, keptAlive);
  }
  if (target.websocket) {
    const { createWebSocketClient } = await import("./websocket.ts");
    const { send } = createPool(call.destination, 0, deps);
    const session = target.login && new Session(target.login, call, send);
    return createWebSocketClient(call, target.websocket, keptAlive, session);
  }

  const { send, close } = createSender(call, target, keptAlive, deps);
  const isIdentified = hasId(call.destination.url.href, call.body, ...Object.values(call.headers));
  return {
    async attempt(signal) {
      const id = isIdentified ? deps.createId() : "";
      const result = await send(id, signal);
      if (result.status !== target.status) {
        throw new CheckError(`HTTP ${result.status}`, result.text);
      }
      requireContents(result, target.contains);
      if (isIdentified) deps.onAcknowledged?.(id);
    },
    close,
  };
}
