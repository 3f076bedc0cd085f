// Finds out whether a server accepts WebSockets, so that the report can say that none was checked.
import { request as sendRequest } from "node:http";
import { type Clock, withTimeout } from "@flotilla/base";
import { prepareCall, type RequestDeps } from "@flotilla/chaos-runner";
import { type Placement, type Request, toHttpTarget } from "../model/application.ts";

/** The default paths of common frameworks. A server on another path isn't noticed. */
const USUAL_PATHS = ["/ws", "/websocket", "/cable", "/socket.io/?EIO=4&transport=websocket"];
const TIMEOUT_MS = 2000;
/** The opening handshake of RFC 6455, section 4.1. The key is any 16 bytes. */
const HANDSHAKE = {
  connection: "Upgrade",
  upgrade: "websocket",
  "sec-websocket-version": "13",
  "sec-websocket-key": "ZmxvdGlsbGEgY2hlY2sgLg==",
};

/** Returns a path on which the backend of a request accepts a WebSocket, if it finds one. */
export async function findWebSocket(
  request: Request,
  placement: Placement,
  { clock, requests }: { clock: Clock; requests: RequestDeps },
): Promise<string | undefined> {
  const direct = toHttpTarget({ ...request, route: { kind: "Service" } }, placement);
  const { destination, headers } = await prepareCall(direct, requests);

  const accepts = (path: string, signal: AbortSignal) =>
    new Promise<boolean>((resolve) => {
      const options = { socketPath: destination.socketPath, agent: false, signal };
      const url = new URL(path, destination.url);
      const sent = sendRequest(url, { ...options, headers: { ...headers, ...HANDSHAKE } });
      sent.on("upgrade", (_, socket) => {
        socket.destroy();
        resolve(true);
      });
      sent.on("response", () => sent.destroy());
      sent.on("error", () => resolve(false));
      sent.on("close", () => resolve(false));
      sent.end();
    });

  for (const path of [request.path, ...USUAL_PATHS]) {
    const isAccepted = await withTimeout(clock, TIMEOUT_MS, (signal) => accepts(path, signal));
    if (isAccepted) return path;
  }
  return undefined;
}
