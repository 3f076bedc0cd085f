import { type ClientRequest, request as httpRequest, type OutgoingHttpHeaders } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Duplex } from "node:stream";
import { HOP_BY_HOP, passUpgrade } from "@flotilla/streaming";
import { findRunning, findSandbox, type RuntimeHandlerDeps } from "../find.ts";
import { type HandlerRequest, HttpError, type UpgradeHandler } from "../http.ts";

/**
 * Serves /exec and /attach, which proxy the client to the runtime's streaming server. The kubelet
 * doesn't inspect the data.
 */
export const commandHandler =
  (components: RuntimeHandlerDeps, kind: "exec" | "attach"): UpgradeHandler =>
  async (call, socket, head) => {
    const { params, query } = call;
    const requested = (name: string) => query.get(name) === "1";
    const tty = requested("tty");
    // A terminal combines stdout and stderr into one output.
    const streams = {
      stdin: requested("input"),
      stdout: requested("output"),
      stderr: requested("error") && !tty,
      tty,
    };
    if (!streams.stdin && !streams.stdout && !streams.stderr) {
      throw new HttpError(400, "you must specify at least 1 of stdin, stdout, stderr");
    }
    const { id } = await findRunning(components, params);
    const { runtime } = components.workerDeps;
    const url = await (kind === "exec"
      ? runtime.exec({ containerId: id, cmd: query.getAll("command"), ...streams })
      : runtime.attach({ containerId: id, ...streams }));
    await toRuntime(url, call, socket, head);
  };

/**
 * Serves /portForward, which connects the client to ports of a pod, including those that only
 * listen on its loopback address.
 */
export const portForwardHandler =
  (components: RuntimeHandlerDeps): UpgradeHandler =>
  async (call, socket, head) => {
    const isWebSocket = call.request.headers.upgrade?.toLowerCase() === "websocket";
    const ports = isWebSocket ? parsePorts(call.query) : [];
    const { id } = await findSandbox(components, call.params);
    await toRuntime(await components.workerDeps.runtime.portForward(id, ports), call, socket, head);
  };

/**
 * Returns the port numbers from the query. WebSocket clients have to send them there, because their
 * channels contain none.
 */
function parsePorts(query: URLSearchParams): number[] {
  const texts = query.getAll("port").flatMap((text) => text.split(","));
  if (texts.length === 0) throw new HttpError(400, 'query parameter "port" is required');
  return texts.map((text) => {
    const port = Number(text);
    if (!/^\d+$/.test(text) || port > 65_535) {
      throw new HttpError(400, `unable to parse ${JSON.stringify(text)} as a port`);
    }
    if (port < 1) throw new HttpError(400, `port ${JSON.stringify(text)} must be > 0`);
    return port;
  });
}

/** Proxies a connection to a URL of the runtime's streaming server. */
function toRuntime(
  url: string,
  { request }: HandlerRequest,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const kept = Object.entries(request.headers).filter(
    ([name]) => !HOP_BY_HOP.has(name) && name !== "authorization" && name !== "host",
  );
  const headers: OutgoingHttpHeaders = {
    ...Object.fromEntries(kept),
    connection: "Upgrade",
    upgrade: request.headers.upgrade,
  };
  const options = { method: request.method, headers };
  const outgoing: ClientRequest = url.startsWith("https:")
    ? httpsRequest(url, { ...options, rejectUnauthorized: false })
    : httpRequest(url, options);
  return passUpgrade(outgoing, socket, head);
}
