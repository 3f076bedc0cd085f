import { runInline } from "@flotilla/etcd/virtual";
import type { Environment } from "@flotilla/kubectl";
import { NetworkError, type Server } from "../../network/pod-network.ts";
import type { Playground } from "../playground.ts";
import { OUTSIDE } from "./service-url.ts";

/** Linux's ephemeral port range. */
const EPHEMERAL_FROM = 32_768;
const EPHEMERAL_TO = 61_000;

/** Forwards localhost ports of the simulated host to pods, for `kubectl port-forward`. */
export function forwardFrom({ cluster, simulator }: Playground): NonNullable<Environment["forward"]> {
  return ({ spec, status }, { local, remote, onConnection, onLost }) => {
    // The kubelet connects from inside of the pod.
    const inside = { address: status!.podIP!, node: spec.nodeName!, enter: runInline };
    const connect = async <T>(client: string, use: (server: Server) => T | Promise<T> | undefined): Promise<T> => {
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
    const port = local || Math.floor(simulator.between(EPHEMERAL_FROM, EPHEMERAL_TO));
    const close = cluster.pods.listen(OUTSIDE, port, {
      http: (request, client) => connect(client, ({ http }) => http?.(request, inside.address)),
      command: (argv, client) => connect(client, (server) => server.command?.(argv, inside.address)),
    });
    return { port, close };
  };
}
