import type { Service } from "../method.ts";
import { Listener, type ListenerOptions, type ServerTls, type Transport } from "./listener.ts";
import type { Authenticate } from "./request-reader.ts";
import { Router } from "./router.ts";
import { type Handlers, serve } from "./service.ts";

/** Default maximum request size, as in containerd. Responses aren't limited. */
const MAX_REQUEST_BYTES = 16 << 20;

/** A service of the generated code together with its handlers, for `startServer`. */
export interface ServiceBinding {
  readonly service: Service;
  readonly handlers: Handlers<Service>;
}

export const bind = <S extends Service>(service: S, handlers: Handlers<S>): ServiceBinding => ({
  service,
  handlers: handlers as Handlers<Service>,
});

export interface ServerOptions extends Pick<ListenerOptions, "keepalive"> {
  /** "host:port" or "unix:///path". With port 0 the system chooses a free port. */
  readonly address: string;
  /** The server's TLS settings. If they are missing, the server doesn't use TLS. */
  readonly tls?: ServerTls | undefined;
  readonly services: readonly ServiceBinding[];
  /** Maximum request size. Defaults to 16 MiB. */
  readonly maxRequestBytes?: number;
  /**
   * Called before a request of more than 64 KiB is received, and on grpc-js before every request.
   * The services must have no client streams.
   */
  readonly authenticate?: Authenticate;
  /** The gRPC transport to use. Defaults to "grpc-js". */
  readonly transport?: Transport;
}

export interface RunningServer {
  readonly port: number;
  /** Rejects new calls, and aborts those still in flight after `graceMs`. */
  stop(graceMs?: number): Promise<void>;
}

/** Returns a router with these services. Connections of any kind can pass their calls to it. */
export function createRouter(
  services: readonly ServiceBinding[],
  {
    maxRequestBytes = MAX_REQUEST_BYTES,
    authenticate,
  }: Pick<ServerOptions, "maxRequestBytes" | "authenticate"> = {},
): Router {
  const router = new Router(maxRequestBytes, authenticate);
  for (const { service, handlers } of services) serve(router, service, handlers);
  return router;
}

/**
 * Starts a gRPC server on a TCP address or a unix socket, and resolves once it listens.
 * @throws Error that names the address if the server cannot listen on it
 */
export async function startServer({
  address,
  tls,
  services,
  keepalive,
  transport = "grpc-js",
  ...limits
}: ServerOptions): Promise<RunningServer> {
  const listener = new Listener(createRouter(services, limits), undefined, tls, {
    transport,
    keepalive,
  });

  const path = /^unix:(?:\/\/)?(.*)$/.exec(address)?.[1];
  const colon = address.lastIndexOf(":");
  const listening =
    path === undefined
      ? listener.listen(
          Number(address.slice(colon + 1)),
          address.slice(0, colon).replace(/^\[|\]$/g, ""),
        )
      : listener.listenUnix(path);
  await listening.catch((error) => {
    throw new Error(`listen on ${address}: ${error.message}`, { cause: error });
  });

  return {
    port: listener.port,
    async stop(graceMs = 0) {
      if (graceMs <= 0) return listener.close();
      AbortSignal.timeout(graceMs).addEventListener("abort", () => void listener.close(), {
        once: true,
      });
      await listener.drain();
    },
  };
}
