import { hasErrorCode } from "@flotilla/base";
import type { ModelName, Value } from "@flotilla/checkers";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import { type Connect, closeOn, getOperands, RejectedError, routeRequest } from "./connection.ts";
import type { HttpConfig, RequestTemplate } from "./schema.ts";
import { expand } from "./variables.ts";

/**
 * The status codes that mean that a request had no effect. A 5xx or a timeout can also come after
 * its effect.
 */
const REJECTED = new Set([400, 401, 403, 404, 405, 415, 422, 429]);
const MISMATCH = new Set([409, 412]);
const MAX_BODY_BYTES = 8 * 1024 * 1024;
const EXCERPT_LENGTH = 100;

export const connectHttp: Connect<HttpConfig> = async (config, { model, first, signal }) => {
  const transport = createNodeHttp(routeRequest(config.url, first).href, config.tls ?? {});
  // Node.js also expects this name in a replica's certificate.
  const { host } = new URL(config.url);
  closeOn(signal, () => transport.close());

  return {
    async execute(invocation) {
      const { f, key } = invocation;
      const hasResult = f === "read" || f === "dequeue";
      const template = hasResult ? config.read : f === "cas" ? config.cas : config.write;
      if (!template) throw new RejectedError(`there is no request for ${f}`);

      const { written, expected } = getOperands(invocation);
      const fill = (text: string) => expand(text, { KEY: key, VALUE: written, EXPECTED: expected });
      const headers = Object.fromEntries(
        Object.entries({ host, ...config.headers }).map(([name, value]) => [name, fill(value)]),
      );
      const body = template.body === undefined ? {} : { body: Buffer.from(fill(template.body)) };
      const request = {
        method: template.method,
        path: fill(template.path),
        headers,
        ...body,
        timeoutMs: 0,
      };

      const response = await transport.request(request).catch((error) => {
        throw hasErrorCode(error, "ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN")
          ? new RejectedError(error.message, { cause: error })
          : error;
      });
      const { status } = response;
      const text = await readText(response.body);

      if (hasResult && status === template.emptyStatus) {
        return { value: model === "set" ? [] : null };
      }
      if (f === "cas" && MISMATCH.has(status)) return { isMismatch: true };
      if (status >= 200 && status < 300) {
        return hasResult ? { value: valueIn(text, template, model) } : {};
      }
      const message = `HTTP ${status} ${text.slice(0, EXCERPT_LENGTH)}`.trim();
      throw REJECTED.has(status) ? new RejectedError(message) : new Error(message);
    },
  };
};

async function readText(body: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of body) {
    sizeBytes += chunk.length;
    if (sizeBytes > MAX_BODY_BYTES) {
      throw new Error(`the response is larger than ${MAX_BODY_BYTES} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/**
 * Extracts the value that a read has returned from a JSON response body.
 * @throws Error if the response has another shape. That is more likely a wrong `valueField` than
 *   lost data, so it isn't a result
 */
function valueIn(text: string, { valueField }: RequestTemplate, model: ModelName): Value {
  let found: unknown = JSON.parse(text);
  for (const field of valueField?.split(".") ?? []) {
    found = typeof found === "object" && found ? Reflect.get(found, field) : undefined;
  }
  const isInteger = (value: unknown) =>
    typeof value !== "object" && /^-?\d{1,15}$/.test(String(value));
  if (model === "set" && Array.isArray(found) && found.every(isInteger)) return found.map(Number);
  if (model !== "set" && found === null) return null;
  if (model !== "set" && isInteger(found)) return Number(found);
  const wanted = model === "set" ? "an array of integers" : "an integer or null";
  throw new Error(
    `expected ${wanted}${valueField ? ` in ${valueField}` : ""}, but the response is ${text.slice(0, EXCERPT_LENGTH)}`,
  );
}
