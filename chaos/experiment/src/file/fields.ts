// Types of fields that several parts of an experiment file have.
import { text, textMap } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { duration as chaosMeshDuration } from "../kinds/schema.ts";

/** A Go duration, such as "300ms" or "1m30s". */
export const duration = z.string().regex(new RegExp(chaosMeshDuration["pattern"]));
export const someTexts = z.array(text).min(1);

export const HTTP_METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] as const;

/** A path with its query. One that begins with two slashes would name another host. */
export const urlPath = z.string().regex(/^\/([^/\\\s]\S*)?$/);

const headers = textMap.optional();
const body = z.string().max(65_536).optional();

/** What an HTTP request has besides its URL. */
export const HTTP_REQUEST = {
  method: z.enum(HTTP_METHODS).optional().describe("The request method. Defaults to `GET`."),
  headers: headers.describe("The request headers, such as `host`."),
  body: body.describe("The request body."),
  contains: text.optional().describe("A text that the first 64 KiB of the response must contain."),
};

/** What makes a request part of a session. */
export const SESSION = {
  login: z
    .strictObject({
      method: z.enum(HTTP_METHODS).default("POST").describe("The request method."),
      path: urlPath.describe("The URL path on the same host."),
      headers: headers.describe("The request headers, such as `content-type`."),
      body: body.describe("The request body. Reports don't show it."),
      token: text
        .optional()
        .describe(
          "The field of a JSON response that has a bearer token, such as `data.access_token`. Without it, only cookies are kept.",
        ),
    })
    .optional()
    .describe(
      "A request that logs in first. A request that is redirected or gets 401 or 403 fails, and the client logs in again.",
    ),
  websocket: z
    .strictObject({
      send: body.describe("A text message that the server replies to. Without it, a ping is sent."),
    })
    .optional()
    .describe(
      "Opens WebSockets instead, and sends each request as a message. A connection that ends without a close frame counts as a failed request.",
    ),
};

type Exclusive = "method" | "body" | "contains" | "login" | "websocket" | "grpc";

/** Returns the fields of a request that have no effect with its protocol, each with the reason. */
export function listConflicts(request: Partial<Record<Exclusive, unknown>>): [Exclusive, string][] {
  const protocol = request.grpc ? "grpc" : request.websocket && "websocket";
  if (!protocol) return [];
  const fields: Exclusive[] =
    protocol === "grpc" ? ["method", "body", "login", "websocket"] : ["method", "body", "contains"];
  return fields
    .filter((field) => request[field] !== undefined)
    .map((field) => [field, `doesn't apply with \`${protocol}\``]);
}
