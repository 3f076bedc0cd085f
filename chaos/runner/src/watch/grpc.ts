// A client for unary gRPC calls. It sends and receives serialized messages, so it needs no schema.
import type { HttpTarget } from "@flotilla/chaos-experiment";
import * as grpc from "@grpc/grpc-js";
import type { Client } from "./attempt.ts";
import type { HttpCall } from "./http.ts";
import { CheckError } from "./output.ts";

const HEALTH_CHECK = "/grpc.health.v1.Health/Check";
/** The HealthCheckResponse with the status SERVING. */
const SERVING = Buffer.from([8, 1]);
/** What grpc-js says when a call has ended without a status from the server. */
const TRANSPORT_ERROR =
  /^(No connection established|Connection dropped|Received RST_STREAM|Call cancelled|Stream refused|Write error|Failed to start|(?:read|write) E\w+)/;

const identity = (bytes: Buffer) => bytes;

/** Opens a channel with a connection of its own, which doesn't retry calls. */
function connect({ destination, headers }: HttpCall): grpc.Client {
  const { url, socketPath, isUnverified } = destination;
  const isTls = url.protocol === "https:";
  const credentials = isTls
    ? grpc.credentials.createSsl(null, null, null, { rejectUnauthorized: !isUnverified })
    : grpc.credentials.createInsecure();
  const authority = headers["host"] ?? url.host;
  const address = `${url.hostname}:${url.port || (isTls ? 443 : 80)}`;

  return new grpc.Client(socketPath ? `unix:${socketPath}` : address, credentials, {
    "grpc.default_authority": authority,
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_http_proxy": 0,
    "grpc.enable_channelz": 0,
    // Without a retry policy, this only repeats calls that never reached the server, as all
    // implementations do.
    "grpc.enable_retries": 1,
    ...(isTls && { "grpc.ssl_target_name_override": authority.replace(/:\d+$/, "") }),
  });
}

/** Calls a method with one message, and resolves to its first reply. */
function call(
  channel: grpc.Client,
  { destination, headers }: HttpCall,
  message: Buffer,
  signal: AbortSignal,
) {
  const metadata = new grpc.Metadata();
  for (const [name, value] of Object.entries(headers)) {
    if (name !== "host") metadata.set(name, value);
  }

  return new Promise<Buffer>((resolve, reject) => {
    signal.throwIfAborted();
    const cancel = () => running.cancel();
    const path = destination.url.pathname;
    const running = channel.makeUnaryRequest(
      path,
      identity,
      identity,
      message,
      metadata,
      (error, reply) => {
        signal.removeEventListener("abort", cancel);
        if (!error) return resolve(reply ?? Buffer.alloc(0));
        const { code, details } = error;
        const reason = TRANSPORT_ERROR.exec(details)?.[1];
        reject(
          reason
            ? new ConnectionError(reason)
            : new CheckError(`gRPC ${grpc.status[code]}`, details),
        );
      },
    );
    signal.addEventListener("abort", cancel, { once: true });
  });
}

class ConnectionError extends Error {
  override name = "ConnectionError";
}

/**
 * Calls a method once, on a new connection. A streaming method must reply with one message.
 * @throws Error if the call doesn't end with OK
 */
export async function callGrpc(
  target: HttpCall,
  message: Buffer,
  signal: AbortSignal,
): Promise<Buffer> {
  const channel = connect(target);
  return call(channel, target, message, signal).finally(() => channel.close());
}

/**
 * Creates a client that uses its channels in turn.
 * @param keptAlive the number of channels. With 0, every call has a new one
 */
export function createGrpcClient(
  target: HttpCall,
  { grpc: request, contains }: HttpTarget,
  keptAlive: number,
): Client {
  const message = Buffer.from(request?.message ?? "", "base64");
  const channels = Array.from({ length: keptAlive }, () => connect(target));
  let count = 0;

  async function send(signal: AbortSignal): Promise<Buffer> {
    const index = count++ % keptAlive;
    const channel = channels[index];
    if (!channel) return callGrpc(target, message, signal);

    return call(channel, target, message, signal).catch((error) => {
      // After a failed connection, a channel would fail calls throughout its backoff. That is the
      // client's doing, and not the server's.
      if ((error instanceof ConnectionError || signal.aborted) && channels[index] === channel) {
        channels[index] = connect(target);
        channel.close();
      }
      throw error;
    });
  }

  return {
    async attempt(signal) {
      const reply = await send(signal);
      if (target.destination.url.pathname === HEALTH_CHECK && !reply.equals(SERVING)) {
        throw new Error("gRPC OK without SERVING");
      }
      if (contains && !reply.includes(contains)) {
        throw new Error(`gRPC OK without ${JSON.stringify(contains)}`);
      }
    },
    close() {
      for (const channel of channels.splice(0)) channel.close();
    },
  };
}
