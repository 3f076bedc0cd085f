import { runInline } from "@flotilla/etcd/virtual";
import type { Environment } from "@flotilla/kubectl";
import { apiServerBridge } from "../../network/http-bridge.ts";
import { NetworkError, OUTSIDE, type Server } from "../../network/pod-network.ts";
import type { Playground } from "../playground.ts";

/** Linux's ephemeral port range. */
const EPHEMERAL_FROM = 32_768;
const EPHEMERAL_TO = 61_000;
const MAX_PORT = 65_535;

/** Forwards localhost ports of the simulated host to pods, for `kubectl port-forward`. */
export function forwardFrom(playground: Playground): NonNullable<Environment["forward"]> {
  const { cluster } = playground;
  return ({ spec, status }, { local, remote, onConnection, onLost }) => {
    // The kubelet connects from inside of the pod.
    const inside = { address: status!.podIP!, node: spec.nodeName!, enter: runInline };

    const connect = async <T>(
      client: string,
      use: (server: Server) => T | Promise<T> | undefined,
    ): Promise<T> => {
      if (client !== OUTSIDE.address) throw new NetworkError("Connection refused");
      onConnection();
      try {
        return await cluster.pods.reach(inside, "127.0.0.1", remote, (server) => {
          const response = use(server);
          if (response === undefined) throw new NetworkError("Connection reset by peer");
          return response;
        });
      } catch (error) {
        onLost();
        throw error;
      }
    };

    return listen(playground, local, {
      http: (request, client) => connect(client, ({ http }) => http?.(request, inside.address)),
      command: (argv, client) =>
        connect(client, (server) => server.command?.(argv, inside.address)),
    });
  };
}

/** Serves a localhost port of the simulated host, for `kubectl proxy`. */
export function serveFrom(playground: Playground): NonNullable<Environment["serve"]> {
  return (port, handle) => {
    const { http } = apiServerBridge(handle);
    return listen(playground, port, {
      http(request, client) {
        if (client !== OUTSIDE.address) throw new NetworkError("Connection refused");
        return http(request, client);
      },
    });
  };
}

/**
 * Listens on a port of the simulated host.
 * @param requested 0 means any port
 * @throws NetworkError if the port is in use or invalid
 */
function listen(
  { cluster, simulator }: Playground,
  requested: number,
  server: Server,
): { port: number; close(): void } {
  if (requested < 0 || requested > MAX_PORT) throw new NetworkError("Invalid argument");
  const port = requested || Math.floor(simulator.between(EPHEMERAL_FROM, EPHEMERAL_TO));
  return { port, close: cluster.pods.listen(OUTSIDE, port, server) };
}
