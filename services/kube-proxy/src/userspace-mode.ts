import { readFileSync, writeFileSync } from "node:fs";
import { formatCidr, getIpFamily, type Logger, mustParseCidr } from "@flotilla/base";
import { canHaveAliases, createSockets, Listeners } from "@flotilla/forwarding";
import { ip, makeLocal, runNft } from "@flotilla/forwarding/kernel.ts";
import { deleteUdpFlows } from "@flotilla/linux/conntrack.ts";
import { ClientAddresses } from "./client-addresses.ts";
import { ROUTE_LOCALNET } from "./kernel-mode/index.ts";
import { TABLE } from "./kernel-mode/render.ts";
import type { Mode, ModeConfig, ModeDeps } from "./mode.ts";
import { removeAll } from "./nft/script.ts";
import { inCIDR, readMainAddresses } from "./node-addresses.ts";
import { ServiceNamespace } from "./service-network/namespace.ts";
import { SilenceMonitor } from "./silence.ts";

/**
 * Creates the userspace proxy mode, in which kube-proxy listens at the addresses of Services, and
 * relays each connection to an endpoint.
 */
export async function userspaceMode(
  deps: ModeDeps,
  { podRanges, routes, retry = false }: ModeConfig,
): Promise<Mode> {
  const { clock, policies, counts } = deps;
  const namespace = routes ? await serviceNamespace(deps) : undefined;
  const plainSockets = createSockets(clock, counts, undefined, namespace?.bind);
  const sockets = namespace?.withExternalAddresses(plainSockets) ?? plainSockets;

  const clients = podRanges.every(canHaveAliases)
    ? new ClientAddresses(deps, podRanges)
    : undefined;
  const routing = namespace ?? localRoutes;

  return {
    forwarder: new Listeners(sockets, {
      ...deps,
      retry,
      chooseBy: deps.random,
      monitor: new SilenceMonitor(deps),
      gate: policies.gate,
      ...(clients ? { sourceAddresses: clients.aliases } : {}),
    }),
    async add(range) {
      await cleanUpKernelMode(range, deps.log);
      await routing.add(range);
    },
    remove: (range) => routing.remove(range),
    sharesPorts: !namespace,
    prepare: () => void clients?.aliases.write(),
    applied(rules, node) {
      policies.setServices([...rules.values()]);
      void clients?.sync(node);
    },
  };
}

/**
 * Cleans up after the nftables mode: the local route for a CIDR, and the rules. It checks the
 * routing table first, which is much faster than spawning `ip` or nft.
 */
async function cleanUpKernelMode(range: string, log: Logger): Promise<void> {
  const family = getIpFamily(range);
  if (family === "IPv4" && !isLocalRange(readFileSync("/proc/net/fib_trie", "utf8"), range)) return;
  const hadRoute = await ip(range, `route delete local ${range} dev lo`).then(
    () => true,
    () => false,
  );
  if (!hadRoute) return;

  try {
    // Without the rules, it would expose the ports on 127.0.0.1 to the local network.
    if (family === "IPv4") writeFileSync(ROUTE_LOCALNET, "0");
  } catch (error) {
    log.warn("could not turn off route_localnet", { error });
  }
  await runNft(removeAll(TABLE, [family === "IPv4" ? "ip" : "ip6"])).catch((error) =>
    log.warn("could not remove the rules of the nftables mode, if there are any", { error }),
  );
  // These flows would bypass the proxy, and keep their endpoints even after those are gone.
  await deleteUdpFlows(({ destination }) => inCIDR(destination.host, range)).catch((error) =>
    log.warn("could not clear the UDP conntrack entries of the nftables mode", { error }),
  );
}

/**
 * Returns whether an IPv4 CIDR has a local route.
 * @param table contents of /proc/net/fib_trie. Each address is followed by one line per prefix that
 *   starts there.
 */
export function isLocalRange(table: string, range: string): boolean {
  const [address, prefix] = formatCidr(mustParseCidr(range)).split("/");
  const [, ...entries] = table.split(`|-- ${address}\n`);
  return entries.some((entry) => {
    const others = entry.search(/[|+]--/);
    return entry.slice(0, others < 0 ? undefined : others).includes(`/${prefix} host LOCAL`);
  });
}

/** Fallback without a service namespace: local routes in the root namespace. */
const localRoutes = {
  add: makeLocal,
  remove: (range: string) => ip(range, `route delete local ${range} dev lo`),
};

/**
 * Creates the namespace for service addresses. Returns undefined if this process may not do that.
 */
async function serviceNamespace({
  log,
  interfaces,
  serviceRanges,
}: ModeDeps): Promise<ServiceNamespace | undefined> {
  const localAddresses = () =>
    Object.values(interfaces()).flatMap((list) => (list ?? []).map(({ address }) => address));
  const isService = (address: string) => serviceRanges().some((range) => inCIDR(address, range));

  try {
    return await ServiceNamespace.create({
      log,
      isService,
      localAddresses,
      mainAddresses: await readMainAddresses(),
    });
  } catch (error) {
    const why =
      "no network namespace for services: pods with hostNetwork can't listen on all addresses at ports that services use";
    log.warn(why, { error: (error as Error).message });
    return undefined;
  }
}
