import { Queue } from "@flotilla/base";
import type { TlsConfig } from "@flotilla/client/kubeconfig.ts";
import { failure } from "@flotilla/client/rest/call.ts";
import type { Channel } from "@flotilla/kubectl";
import { WebSocket } from "ws";

export interface ChannelOptions {
  readonly headers: Record<string, string | string[]>;
  readonly protocols: readonly string[];
  readonly tls: TlsConfig;
}

/**
 * Opens a WebSocket.
 * @throws ApiError if the server rejects the upgrade
 */
export async function openChannel(
  url: string,
  { headers, protocols, tls }: ChannelOptions,
): Promise<Channel> {
  const { ca, cert, key, insecureSkipVerify, serverName } = tls;
  const socket = new WebSocket(url.replace(/^http/, "ws"), [...protocols], {
    headers,
    ca,
    cert,
    key,
    rejectUnauthorized: !insecureSkipVerify,
    ...(serverName ? { servername: serverName } : {}),
  });
  const messages = receiveMessages(socket);
  await new Promise<void>((resolve, reject) => {
    socket.once("open", resolve);
    socket.once("error", reject);
    socket.once("unexpected-response", (_, response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => reject(failure(response.statusCode ?? 0, Buffer.concat(chunks))));
    });
  });
  return { messages, send: (message) => socket.send(message), close: () => socket.close() };
}

function receiveMessages(socket: WebSocket): AsyncIterable<Uint8Array> {
  const messages = new Queue<Uint8Array>();
  socket.on("message", (data: Buffer) => messages.push(data));
  socket.on("close", () => messages.end());
  return messages;
}
