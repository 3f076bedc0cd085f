import { readJson } from "@flotilla/base";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { GetJson } from "./issuer.ts";

const TIMEOUT_MS = 30_000;
const MAX_BYTES = 10 * 1024 * 1024;

/** Gets a JSON document over HTTPS. */
export const getJson: GetJson = async (url, certificateAuthority) => {
  const { origin, pathname, search } = new URL(url);
  const http = createNodeHttp(origin, { ca: certificateAuthority });
  try {
    const headers = { accept: "application/json" };
    const { status, body } = await http.request({
      method: "GET",
      path: pathname + search,
      headers,
      timeoutMs: TIMEOUT_MS,
    });

    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of body) {
      if ((size += chunk.length) > MAX_BYTES) {
        throw new Error(`the response is longer than ${MAX_BYTES} bytes`);
      }
      chunks.push(chunk);
    }

    if (status !== 200) throw new Error(`status ${status}`);
    return readJson(Buffer.concat(chunks).toString());
  } catch (error) {
    throw new Error(`Get "${url}": ${(error as Error).message}`, { cause: error });
  } finally {
    http.close();
  }
};
