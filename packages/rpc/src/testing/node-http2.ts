import type { ClientHttp2Session, ClientHttp2Stream } from "node:http2";
import { Deframer, frame } from "../message-frames.ts";
import { Code, decodeMessage, RpcError } from "../rpc-error.ts";

/**
 * Makes gRPC calls with Node's own HTTP/2 client, in order to test that our server follows the
 * protocol.
 */

const MAX_MESSAGE_BYTES = 1 << 30;

/**
 * Starts a call. `ended` gets undefined if the call was successful, otherwise an RpcError or the
 * connection's error.
 */
export function startCall(
  session: ClientHttp2Session,
  path: string,
  headers: Record<string, string>,
  message: (message: Buffer) => void,
  ended: (error: Error | undefined) => void,
): ClientHttp2Stream {
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
    ...headers,
  });

  const deframer = new Deframer(MAX_MESSAGE_BYTES);
  let outcome: { error: Error | undefined } | undefined;
  const read = (trailers: Record<string, unknown>) => {
    const code = trailers["grpc-status"];
    if (code === undefined) return;
    const error = new RpcError(
      Number(code) as Code,
      decodeMessage(String(trailers["grpc-message"] ?? "")),
    );
    outcome = { error: code === "0" ? undefined : error };
  };

  stream.on("response", read);
  stream.on("trailers", read);
  stream.on("data", (chunk: Buffer) => deframer.push(chunk, message));
  stream.on("error", (error) => {
    outcome ??= { error };
  });
  stream.on("close", () =>
    ended(outcome ? outcome.error : new RpcError(Code.UNAVAILABLE, "the connection was closed")),
  );
  return stream;
}

/** Sends one request and returns the one response. */
export function unary(
  session: ClientHttp2Session,
  path: string,
  request: Uint8Array,
  headers: Record<string, string> = {},
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let response: Buffer | undefined;
    const onMessage = (message: Buffer) => {
      response = message;
    };
    const stream = startCall(session, path, headers, onMessage, (error) =>
      error || !response ? reject(error ?? new Error("no response")) : resolve(response),
    );
    stream.end(frame(request));
  });
}
