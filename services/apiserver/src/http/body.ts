import type { IncomingMessage } from "node:http";
import { apiError } from "@flotilla/api";
import { hasLength } from "@flotilla/base";

/**
 * Maximum size of a request body, as upstream. An object must also fit into etcd's request size
 * limit.
 */
export const MAX_BODY_BYTES = 3 * 1024 * 1024;

/**
 * Reads the whole body.
 * @throws ApiError RequestEntityTooLarge; ApiError BadRequest if the client disconnects early
 */
export function readBody(request: IncomingMessage): Promise<Buffer> {
  if (request.method === "GET" || request.method === "HEAD") {
    return Promise.resolve(Buffer.alloc(0));
  }
  return new Promise((resolve, reject) => {
    const tooLarge = () =>
      apiError("RequestEntityTooLarge", `Request entity too large: limit is ${MAX_BODY_BYTES}`);
    if (Number(request.headers["content-length"] ?? 0) > MAX_BODY_BYTES) {
      request.resume();
      reject(tooLarge());
      return;
    }
    const chunks: Buffer[] = [];
    let size = 0;
    request.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_BODY_BYTES) {
        chunks.length = 0;
        reject(tooLarge());
      } else {
        chunks.push(chunk);
      }
    });
    request.on("end", () => resolve(hasLength(chunks, 1) ? chunks[0] : Buffer.concat(chunks)));
    request.on("aborted", () => reject(apiError("BadRequest", "the request's body ended early")));
    request.on("error", reject);
  });
}
