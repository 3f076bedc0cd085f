import { runInline } from "@flotilla/etcd/virtual";
import type { Environment } from "@flotilla/kubectl";
import { NetworkError, type Server } from "../../network/pod-network.ts";
import type { Playground } from "../playground.ts";
import { OUTSIDE } from "./service-url.ts";

/** Linux's ephemeral port range. */
const FREE_FROM = 32_768;
const FREE_TO = 61_000;

/** Forwards localhost ports of the simulated host to pods, for `kubectl port-forward`. */
export function forwardFrom({ cluster, simulator }: Playground): NonNullable<Environment["forward"]> {
  return ({ spec, status }, { local, remote, onConnection: used, onLost: lost }) => {
    // The kubelet connects from inside of the pod.
    const inside = { address: status!.podIP!, node: spec.nodeName!, enter: runInline };
    const connect = async <T>(client: string, use: (server: Server) => T | Promise<T> | undefined): Promise<T> => {
      if (client !== OUTSIDE.address) throw new NetworkError("Connection refused");
      used();
      try {
        return await cluster.pods.reach(inside, "127.0.0.1", remote, (server) => {
          const response = use(server);
          if (response === undefined) throw new NetworkError("Connection reset by peer");
          return response;
        });
      } catch (error) {
        lost();
        throw error;
      }
    };
    const port = local || Math.floor(simulator.between(FREE_FROM, FREE_TO));
    const close = cluster.pods.listen(OUTSIDE, port, {
      http: (request, client) => connect(client, ({ http }) => http?.(request, inside.address)),
      command: (words, client) => connect(client, (server) => server.command?.(words, inside.address)),
    });
    return { port, close };
  };
}
