import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { ApiError } from "@flotilla/api";
import { formatError } from "../errors.ts";

/** A request to the kubelet that was authorized. */
export interface HandlerRequest {
  request: IncomingMessage;
  /** The route's path parameters. */
  params: Record<string, string>;
  path: string;
  query: URLSearchParams;
  /** Aborted when the client disconnects. */
  signal: AbortSignal;
}

export type Handler = (request: HandlerRequest, response: ServerResponse) => Promise<void>;
/** A handler that upgrades its connection to another protocol. */
export type UpgradeHandler = (
  request: HandlerRequest,
  socket: Duplex,
  head: Buffer,
) => Promise<void>;

/** An error that is sent as plain text, as upstream's kubelet does it. */
export class HttpError extends Error {
  override name = "HttpError";
  readonly code: number;

  constructor(code: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Returns the HTTP status code and body for an error. */
export function errorResponse(error: unknown): { code: number; text: string } {
  if (error instanceof HttpError) return { code: error.code, text: error.message };
  if (error instanceof ApiError) return { code: error.status.code ?? 500, text: error.message };
  return { code: 500, text: formatError(error) };
}

export const TEXT = "text/plain; charset=utf-8";

export function respond(response: ServerResponse, contentType: string, body: string): void {
  response.writeHead(200, {
    "Content-Type": contentType,
    "Content-Length": Buffer.byteLength(body),
  });
  response.end(body);
}

export const respondJson = (response: ServerResponse, body: unknown): void =>
  respond(response, "application/json", JSON.stringify(body));
