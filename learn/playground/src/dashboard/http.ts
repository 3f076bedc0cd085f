// An in-memory REST transport. Requests go through the API server's real HttpHandler, with fake
// request and response objects.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { HttpHandler } from "@flotilla/apiserver/embedded";
import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import type { Channel, Connection } from "@flotilla/kubectl";
import type { RunningServer } from "../components/api-server.ts";
import { FakeSocket } from "../virtual/channels.ts";
import { FakeRequest, FakeResponse } from "../virtual/http.ts";

const LIMITS = { requestTimeoutMs: 60_000, goawayChance: 0 };

/**
 * Returns an HTTP transport to the simulated API servers.
 * @param server returns the API server for the next request, or undefined if none is running
 */
export function httpTransport(
  server: () => RunningServer | undefined,
): HttpTransport & Required<Connection> {
  const httpHandlers = new WeakMap<RunningServer, HttpHandler>();

  const createHttpHandler = (item: RunningServer): HttpHandler => {
    const { clock, random, log } = item.process;
    const httpHandler =
      httpHandlers.get(item) ??
      new HttpHandler({ clock, random, log, metrics: item.metrics }, LIMITS, item.handle);
    httpHandlers.set(item, httpHandler);
    return httpHandler;
  };

  return {
    request: (request) =>
      new Promise((resolve, reject) => {
        const item = server();
        if (!item) return reject(new Error("no API server is running"));

        const incoming = new FakeRequest(request);
        const response = new FakeResponse(resolve);
        request.signal?.addEventListener("abort", () => {
          response.destroy();
          reject(request.signal?.reason);
        });
        item.process.enter(() => {
          // The handler only uses members that these fakes implement.
          void createHttpHandler(item).request(
            incoming as unknown as IncomingMessage, // a fake
            response as unknown as ServerResponse, // a fake
          );
          incoming.send();
        });
      }),
    upgrade: (path, headers, protocols) =>
      new Promise<Channel>((resolve, reject) => {
        const item = server();
        if (!item) return reject(new Error("no API server is running"));

        const upgradeHeaders = {
          upgrade: "websocket",
          "sec-websocket-protocol": protocols.join(", "),
        };
        const incoming = new FakeRequest({
          path,
          method: "GET",
          headers: { ...headers, ...upgradeHeaders },
        });
        const socket = new FakeSocket(protocols, resolve, reject);

        item.process.enter(() => {
          // As above. Only the simulated kubelet client uses the socket itself.
          void createHttpHandler(item).upgrade(
            incoming as unknown as IncomingMessage, // a fake
            socket as unknown as Duplex, // a fake
            Buffer.alloc(0),
          );
        });
      }),
    close() {},
  };
}
