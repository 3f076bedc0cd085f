// The connections that an API server opens to pods and to the components on its node.
import { apiError } from "@flotilla/api";
import { type Forward, forwardedHeaders, type Healthz } from "@flotilla/apiserver/embedded";
import { raceTimeout } from "@flotilla/base";
import { joinedHeaders } from "../network/http-bridge.ts";
import {
  type HttpRequest,
  NetworkError,
  type PodEndpoint,
  type PodNetwork,
} from "../network/pod-network.ts";
import type { SimProcess } from "../virtual/process.ts";

const HEALTHZ_TIMEOUT_MS = 20_000;

/**
 * Returns the API server's dependencies for the subresource `proxy` and for componentstatuses.
 * Links in HTML pages aren't rewritten.
 */
export function apiServerNetwork(
  { enter, clock }: SimProcess,
  network: PodNetwork,
  source: Omit<PodEndpoint, "enter">,
): { forward: Forward; healthz: Healthz } {
  const send = (host: string, port: number, request: HttpRequest) =>
    network
      .reach({ ...source, enter }, host, port, (server, client) => {
        if (!server.http) throw new NetworkError("Connection reset by peer");
        return server.http(request, client);
      })
      .catch((error: unknown) => {
        if (!(error instanceof NetworkError)) throw error;
        return new NetworkError(
          `dial tcp ${host}:${port}: connect: ${error.message.toLowerCase()}`,
          { cause: error },
        );
      });

  return {
    async forward(request, response, { host, port, path, headers: added }) {
      let body = "";
      request.on("data", (chunk) => (body += chunk));
      await new Promise((resolve) => request.on("end", resolve));

      const headers = joinedHeaders({ ...forwardedHeaders(request.headers), ...added });
      const result = await send(host, port, {
        method: request.method ?? "GET",
        path,
        headers,
        body,
      });

      if (result instanceof NetworkError) {
        throw apiError("ServiceUnavailable", `error trying to reach service: ${result.message}`);
      }
      response.writeHead(result.status, { ...result.headers }).end(result.body);
    },
    async healthz(url) {
      const { hostname, port, pathname } = new URL(url);

      const pending = send(hostname, Number(port), {
        method: "GET",
        path: pathname,
        headers: {},
        body: "",
      });
      const result = await raceTimeout(
        clock,
        HEALTHZ_TIMEOUT_MS,
        pending,
        () => new NetworkError("context deadline exceeded"),
      );

      if (result instanceof NetworkError) return { error: `Get "${url}": ${result.message}` };
      return result.status === 200
        ? { message: result.body }
        : { error: `HTTP probe failed with statuscode: ${result.status}` };
    },
  };
}
