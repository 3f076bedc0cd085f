import type { Clock } from "@flotilla/base";
import type { Counts } from "./counts.ts";
import { listenNet } from "./net-tcp.ts";
import { raw as nodeRaw, type Raw } from "./raw-binding.ts";
import { listenRaw } from "./raw-tcp.ts";
import type { Bind, Sockets } from "./types.ts";
import { listenUdp } from "./udp.ts";

const bindLocal: Bind = async (_protocol, address, port) => ({
  host: address,
  address,
  port,
  exclusive: true,
});

/** Creates real sockets. If `raw` is null, TCP uses Node's public API. */
export function createSockets(
  clock: Clock,
  counts: Counts,
  raw: Raw | null = nodeRaw,
  bind = bindLocal,
): Sockets {
  return {
    async listen(protocol, address, port, balancer) {
      const target = await bind(protocol, address, port);
      if (protocol === "UDP") {
        return listenUdp(address.includes(":") ? "udp6" : "udp4", target, balancer, clock, counts);
      }
      return raw
        ? listenRaw(raw, target, balancer, clock, counts)
        : listenNet(target, balancer, clock, counts);
    },
  };
}
