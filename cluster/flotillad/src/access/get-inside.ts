import { get } from "node:http";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";

const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

/**
 * Returns a page of an address (host:port) in the cluster network.
 * @throws Error unless the response has status 200
 */
export async function getInside(
  forwardSocket: string,
  target: string,
  path: string,
  signal: AbortSignal,
): Promise<string> {
  const socket = await connectInside(forwardSocket, target);
  try {
    return await new Promise<string>((resolve, reject) => {
      const request = get({ createConnection: () => socket, path, signal }, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (chunk: string) => {
          text += chunk;
          if (text.length > MAX_RESPONSE_BYTES) {
            request.destroy(new Error("the response is too large"));
          }
        });
        response.on("end", () =>
          response.statusCode === 200
            ? resolve(text)
            : reject(new Error(`status ${response.statusCode}`)),
        );
        response.on("error", reject);
      });
      request.on("error", reject);
      socket.resume();
    });
  } finally {
    socket.destroy();
  }
}
