import net from "node:net";
import type { Clock } from "@flotilla/base";
import type { Balancer } from "./balancer.ts";
import type { Counts } from "./counts.ts";
import { connectBackend } from "./net-connect.ts";
import { relay } from "./net-relay.ts";
import type { Listening } from "./types.ts";

const BACKLOG = 4096; // the kernel caps it at net.core.somaxconn

/**
 * Listens for TCP connections with Node's public API. This is the fallback if the bindings of
 * raw-binding.ts are not available.
 */
export function listenNet(
  target: object,
  balancer: Balancer,
  clock: Clock,
  counts: Counts,
): Promise<Listening> {
  const server = net.createServer(
    { allowHalfOpen: true, pauseOnConnect: true, noDelay: true, keepAlive: true },
    (client) => {
      client.on("error", () => client.destroy());
      counts.connections++;

      connectBackend(client, balancer, clock, (backend, target) => {
        if (backend) {
          return relay(
            client,
            backend,
            balancer.opened(() => client.remoteAddress ?? "", target),
          );
        }
        counts.refused++;
        client.resetAndDestroy();
      });
    },
  );

  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(target, BACKLOG, () => {
      server.removeListener("error", reject);
      server.on("error", () => {}); // libuv retries accept errors such as EMFILE by itself
      // close() only stops accepting. Established connections continue.
      resolve({ changed() {}, close: () => void server.close() });
    });
  });
}
