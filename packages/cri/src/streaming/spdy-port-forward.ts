import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import {
  negotiateProtocol,
  SpdyConnection,
  type SpdyStream,
  switchToSpdy,
} from "@flotilla/streaming";
import { forwardingError, type PortForwardTarget } from "./port-forward.ts";

const PROTOCOL = "portforward.k8s.io";

/**
 * Forwards ports over SPDY. Each pair of an error stream and a data stream is one connection to the
 * pod.
 * @throws UpgradeError
 */
export function forwardSpdyPorts(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  target: PortForwardTarget,
): void {
  switchToSpdy(socket, negotiateProtocol(request, [PROTOCOL], PROTOCOL));
  const errors = new Map<string, SpdyStream>();
  const connection: SpdyConnection = new SpdyConnection(socket, head, (stream) => {
    const isError = stream.headers.get("streamtype") === "error";
    // The oldest clients send no request ID. They open an error stream right before its data
    // stream, so the stream IDs are two apart.
    const id = stream.headers.get("requestid") ?? `#${isError ? stream.id : stream.id - 2}`;
    if (isError) {
      stream.onData(() => {});
      errors.set(id, stream);
      return;
    }
    const error = errors.get(id);
    errors.delete(id);
    if (error) {
      void forward(connection, target, stream, error);
    } else {
      stream.end();
      connection.forget(stream);
    }
  });
}

async function forward(
  connection: SpdyConnection,
  target: PortForwardTarget,
  stream: SpdyStream,
  error: SpdyStream,
): Promise<void> {
  const finish = (text: string) => {
    if (text !== "") error.write(Buffer.from(text));
    for (const each of [stream, error]) {
      each.end();
      connection.forget(each);
    }
  };
  const port = Number(stream.headers.get("port"));
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    return finish(`invalid port ${stream.headers.get("port")}`);
  }
  let pod: Duplex;
  try {
    pod = await target.dial(port);
  } catch (reason) {
    return finish(forwardingError(target, port, (reason as Error).message));
  }
  // kubectl closes all connections if an error is reported for one, so a broken connection is
  // closed as if it had finished normally.
  pod.on("error", () => {});
  pod.on("data", (data: Buffer) => {
    if (stream.write(data)) return;
    pod.pause();
    connection.onDrainOnce(() => pod.resume());
  });
  pod.on("end", () => stream.end());
  pod.on("close", () => {
    connection.release(pod);
    finish("");
  });
  connection.onClose(() => pod.destroy());
  stream.onData((data) => {
    if (pod.destroyed || pod.writableEnded || pod.write(data)) return;
    connection.hold(pod);
    pod.once("drain", () => connection.release(pod));
  });
  stream.onEnd(() => pod.end());
}
