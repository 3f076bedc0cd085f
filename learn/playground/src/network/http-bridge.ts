import type { HttpResponse as ClientResponse } from "@flotilla/client/rest/http-transport.ts";
import type { LocalRequest } from "@flotilla/kubectl";
import type { HttpResponse, Server } from "./pod-network.ts";

const STREAMING = /[?&](watch|follow)=(true|1)\b/;

/** Serves the Kubernetes API, or a proxy for it, on the pod network. */
export function apiServerBridge(
  send: (request: LocalRequest) => Promise<ClientResponse>,
): Required<Pick<Server, "http">> {
  return {
    async http({ method, path, headers, body }): Promise<HttpResponse> {
      const closed = new AbortController();
      const response = await send({
        method,
        path,
        headers,
        signal: closed.signal,
        ...(body !== "" && { body: Buffer.from(body) }),
      });

      const read = async (write: (text: string) => void) => {
        const decoder = new TextDecoder();
        for await (const chunk of response.body) write(decoder.decode(chunk, { stream: true }));
      };
      const head = { status: response.status, headers: joinedHeaders(response.headers) };

      if (response.status === 200 && STREAMING.test(path)) {
        return {
          ...head,
          body: "",
          stream(write, signal) {
            signal.addEventListener("abort", () => closed.abort());
            return read(write);
          },
        };
      }

      let text = "";
      await read((more) => (text += more));
      return { ...head, body: text };
    },
  };
}

/** Joins the values of repeated headers. */
export const joinedHeaders = (headers: ClientResponse["headers"]): Record<string, string> =>
  Object.fromEntries(
    Object.entries(headers)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, [value].flat().join(", ")]),
  );
