import { createHash, timingSafeEqual } from "node:crypto";
import http, { type IncomingMessage } from "node:http";
import type { Logger } from "@flotilla/base";
import { CloudError, ERROR_STATUS, type ErrorBody, type ResourceName } from "@flotilla/cloud-api";
import { type Listening, listenOn } from "@flotilla/process";

/** The handlers for one API path. Requests without a handler are rejected. */
export interface Resource {
  list(): Promise<readonly { id: string }[]> | readonly { id: string }[];
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  create?(body: any): Promise<object> | object;
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  put?(id: string, body: any): Promise<object> | object;
  remove?(id: string): Promise<void> | void;
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  actions?: Record<string, (id: string, body: any) => Promise<object> | object>;
}

const MAX_BODY_BYTES = 1_000_000;

/**
 * Serves the cloud API.
 * @param throttle returns the limit per minute if the request exceeds it. Requests for faults are
 *   exempt, so that a fault can be removed
 */
export function serveApi(
  resources: Record<ResourceName, Resource>,
  throttle: () => number | undefined,
  { address, port, token, log }: { address: string; port: number; token: string; log: Logger },
): Promise<Listening> {
  const server = http.createServer((request, response) => {
    const reply = (status: number, body?: object, headers: Record<string, string> = {}) => {
      response
        .writeHead(status, { "content-type": "application/json", ...headers })
        .end(body && `${JSON.stringify(body)}\n`);
    };

    const respond = async () => {
      if (!isAllowed(request, token)) {
        throw new CloudError(
          "Unauthorized",
          "the token in the header Authorization is missing or wrong",
        );
      }

      const path = new URL(request.url ?? "/", "http://cloud").pathname
        .split("/")
        .slice(1)
        .map(decodeURIComponent);
      const limit = path[1] === "faults" ? undefined : throttle();
      if (limit !== undefined) {
        throw new CloudError("Throttled", `Rate exceeded: the limit is ${limit} per minute`);
      }

      const body = await handle(resources, request.method ?? "GET", path, () => readBody(request));
      reply(body ? 200 : 204, body);
    };

    respond().catch((error) => {
      const { code, message } =
        error instanceof CloudError
          ? error
          : { code: "Internal" as const, message: (error as Error).message };
      if (code === "Internal") {
        log.error("a request failed", { method: request.method, url: request.url, error });
      }
      const body: ErrorBody = { error: { code, message } };
      reply(ERROR_STATUS[code], body, code === "Throttled" ? { "retry-after": "5" } : {});
    });
  });

  return listenOn(server, address, port);
}

/**
 * Reports whether a request has the token, which is required because pods can reach the API, too.
 */
function isAllowed({ headers }: IncomingMessage, token: string): boolean {
  const digest = (text: string) => createHash("sha256").update(text).digest();
  return timingSafeEqual(digest(headers.authorization ?? ""), digest(`Bearer ${token}`));
}

/**
 * Routes a request to its handler.
 * @throws CloudError
 */
export async function handle(
  resources: Record<string, Resource>,
  method: string,
  [version, name = "", id, action, ...more]: readonly string[],
  read: () => Promise<object>,
): Promise<object | undefined> {
  const resource = version === "v1" && Object.hasOwn(resources, name) ? resources[name] : undefined;
  if (!resource || more.length > 0) {
    throw new CloudError("NotFound", `there is no such path; there are ${paths(resources)}`);
  }
  const rejectRequest = () => new CloudError("BadRequest", `${method} isn't possible here`);
  if (id === undefined) {
    if (method === "GET") return { items: await resource.list() };
    if (method === "POST" && resource.create) return resource.create(await read());
    throw rejectRequest();
  }
  if (action !== undefined) {
    const act = Object.hasOwn(resource.actions ?? {}, action)
      ? resource.actions?.[action]
      : undefined;
    if (method !== "POST" || !act) {
      throw new CloudError("NotFound", `${name} have no action "${action}"`);
    }
    return act(id, await read());
  }
  if (method === "PUT" && resource.put) return resource.put(id, await read());
  if (method === "DELETE" && resource.remove) return void (await resource.remove(id));
  if (method !== "GET") throw rejectRequest();
  const found = (await resource.list()).find((each) => each.id === id);
  if (!found) throw new CloudError("NotFound", `there is no "${id}" among the ${name}`);
  return found;
}

const paths = (resources: object): string =>
  Object.keys(resources)
    .map((name) => `/v1/${name}`)
    .join(", ");

async function readBody(request: IncomingMessage): Promise<object> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of request) {
    sizeBytes += (chunk as Buffer).length;
    if (sizeBytes > MAX_BODY_BYTES) throw new CloudError("BadRequest", "the request is too long");
    chunks.push(chunk as Buffer);
  }
  try {
    const body: unknown = JSON.parse(Buffer.concat(chunks).toString() || "{}");
    if (typeof body === "object" && body !== null && !Array.isArray(body)) return body;
  } catch {} // reported below
  throw new CloudError("BadRequest", "the body must be a JSON object");
}
