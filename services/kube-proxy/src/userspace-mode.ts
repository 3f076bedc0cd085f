import { readFileSync } from "node:fs";
import { familyOf, formatCidr, type Logger, parseCidr } from "@flotilla/base";
import { canHaveAliases, createSockets, Listeners } from "@flotilla/forwarding";
import { ip, makeLocal, runNft } from "@flotilla/forwarding/kernel.ts";
import { ClientAddresses } from "./client-addresses.ts";
import { TABLE } from "./kernel-mode/render.ts";
import type { Mode, ModeConfig, ModePorts } from "./mode.ts";
import { removeAll } from "./nft/script.ts";
import { inCIDR, mainAddresses } from "./node-addresses.ts";
import { ServiceNamespace } from "./service-network/namespace.ts";

/** kube-proxy listens at the addresses of Services, and relays each connection to an endpoint. */
export async function userspaceMode(ports: ModePorts, { podRanges, routes }: ModeConfig): Promise<Mode> {
  const { clock, policies, counts } = ports;
  const namespace = routes ? await serviceNamespace(ports) : undefined;
  const plainSockets = createSockets(clock, counts, undefined, namespace?.bind);
  const sockets = namespace?.withExternalAddresses(plainSockets) ?? plainSockets;
  const clients = podRanges.every(canHaveAliases) ? new ClientAddresses(ports, podRanges) : undefined;
  const ways = namespace ?? localRoutes;
  return {
    forwarder: new Listeners(sockets, { ...ports, gate: policies.gate, ...(clients ? { sourceAddresses: clients.aliases } : {}) }),
    async add(range) {
      await leaveKernelMode(range, ports.log);
      await ways.add(range);
    },
    remove: (range) => ways.remove(range),
    sharesPorts: !namespace,
    prepare: () => void clients?.aliases.write(),
    applied(rules, node) {
      policies.serve([...rules.values()]);
      void clients?.sync(node);
    },
  };
}

/**
 * Removes what a kube-proxy in the other mode has left behind: the route that made a range local to the machine, and its rules. The table
 * of routes tells whether there is something to remove, which is much faster than to start `ip` or nft.
 */
async function leaveKernelMode(range: string, log: Logger): Promise<void> {
  const family = familyOf(range);
  if (family === "IPv4" && !isLocalRange(readFileSync("/proc/net/fib_trie", "utf8"), range)) return;
  const hadRoute = await ip(range, `route delete local ${range} dev lo`).then(
    () => true,
    () => false,
  );
  if (!hadRoute) return;
  await runNft(removeAll(TABLE, [family === "IPv4" ? "ip" : "ip6"])).catch((error) =>
    log.warn("could not remove the rules of the nftables mode, if there are any", { error }),
  );
}

/**
 * Whether a range of IPv4 addresses is local to this machine.
 * @param table contents of /proc/net/fib_trie. Each address is followed by a line for each range that begins there.
 */
export function isLocalRange(table: string, range: string): boolean {
  const [address, prefix] = formatCidr(parseCidr(range)!).split("/");
  const [, ...places] = table.split(`|-- ${address}\n`);
  return places.some((place) => {
    const others = place.search(/[|+]--/);
    return place.slice(0, others < 0 ? undefined : others).includes(`/${prefix} host LOCAL`);
  });
}

/** Makes ranges of service addresses local to the machine itself. */
const localRoutes = {
  add: makeLocal,
  remove: (range: string) => ip(range, `route delete local ${range} dev lo`),
};

/** Creates the namespace for service addresses. Returns undefined if this process may not do that. */
async function serviceNamespace({ clock, log, interfaces, serviceRanges }: ModePorts): Promise<ServiceNamespace | undefined> {
  const ownAddresses = () => Object.values(interfaces()).flatMap((list) => (list ?? []).map(({ address }) => address));
  const isService = (address: string) => serviceRanges().some((range) => inCIDR(address, range));
  const main = mainAddresses(readFileSync("/proc/net/route", "utf8"), interfaces());
  try {
    return await ServiceNamespace.create({ clock, log, isService, ownAddresses, mainAddresses: main });
  } catch (error) {
    const why = "no network namespace for services: pods with hostNetwork can't listen on all addresses at ports that services use";
    log.warn(why, { error: (error as Error).message });
    return undefined;
  }
}
