import { beforeFirst, formatCidr, getIpFamily, type IpFamily, type IpRange } from "@flotilla/base";
import { buildLayers, chain, type Layer, type NftSet, type Ruleset } from "../nft/ruleset.ts";
import { SERVICE_LINK } from "../service-network/namespace.ts";
import type { Compiled } from "./compile.ts";
import type { Grant } from "./grants.ts";

export const TABLE = "flotilla-policy";

/** The rules name this bridge before it exists, so that they already apply to a node's first pod. */
const DEFAULT_BRIDGE = "cni0";

/**
 * The bit that is set in the mark of connections whose first packet was seen from the server's
 * side.
 */
const REVERSED = "0x08000000";
/**
 * Start of the ephemeral port range (net.ipv4.ip_local_port_range), which servers usually don't
 * use.
 */
const FIRST_CLIENT_PORT = 32_768;

/** nftables expressions for the two ends of a connection. Conntrack knows them even behind NAT. */
interface ConnectionExprs {
  suffix: string;
  client: string;
  server: string;
  port: string;
}
const buildForwardExprs = ({ table }: Layer): ConnectionExprs => ({
  suffix: "",
  client: `ct original ${table} saddr`,
  server: `ct reply ${table} saddr`,
  port: "ct reply proto-src",
});
const buildBackwardExprs = ({ table }: Layer): ConnectionExprs => ({
  suffix: "_reversed",
  client: `ct reply ${table} saddr`,
  server: `ct original ${table} saddr`,
  port: "ct original proto-src",
});

/**
 * Renders the nftables rules.
 *
 * - `forward` checks every forwarded pod packet in both directions, so a new policy also blocks
 *   established connections. Connections that conntrack picked up midstream are matched in reverse
 *   if the first packet seen came from the server.
 * - `services` blocks clients that may not use any endpoint of a Service. Traffic to Service IPs is
 *   forwarded to kube-proxy's network namespace, and NodePort traffic hits the input hook.
 * - `spoofed` drops the packets of pods that pretend to be a node, which no policy would stop.
 *
 * The rules only see the traffic between pods on one bridge after `redirectBridges`.
 * @param podInterfaces the names of the node's interfaces that have an address in its pod CIDRs
 */
export function render(
  compiled: Compiled,
  podInterfaces: readonly string[],
  families: readonly IpFamily[] = ["IPv4"],
): Ruleset {
  const layers = buildLayers(families);
  const sets = new Map<string, NftSet>();
  for (const layer of layers) {
    for (const [name, set] of buildSets(compiled, layer)) sets.set(`${layer.table} ${name}`, set);
    sets.set(`${layer.table} pod_interfaces`, {
      type: "ifname",
      elements: new Set([DEFAULT_BRIDGE, ...podInterfaces].map((name) => `"${name}"`)),
    });
  }
  const chains = new Map(layers.map((layer) => [layer.table, ipChains(compiled, layer)]));
  return { table: TABLE, sets, chains };
}

/** Returns the sets of one IP family, by name. */
function buildSets(
  { grants, ingress, egress, services, nodes }: Compiled,
  { family, address }: Layer,
): Map<string, NftSet> {
  const sets = new Map<string, NftSet>();

  /** Adds a set with those elements that begin with an address of this family. */
  const add = (name: string, type: string, elements: Iterable<string>) =>
    sets.set(name, {
      type,
      elements: new Set(
        [...elements].filter((element) => getIpFamily(beforeFirst(element, " ")) === family),
      ),
    });

  const server = `${address} . inet_proto . inet_service`;
  for (const [name, addresses] of grants.addresses) add(name, address, addresses);
  add("nodes", address, nodes);
  for (const suffix of ["", "_reversed"]) {
    const jumps = (chains: ReadonlyMap<string, string>) =>
      [...chains].map(([ip, chain]) => `${ip} : jump ${chain}${suffix}`);
    add(`ingress${suffix}`, `${address} : verdict`, jumps(ingress));
    add(`egress${suffix}`, `${address} : verdict`, jumps(egress));
  }

  add("own", `${address} . ${server}`, [...services.hairpin].map(tuple));
  const filtered = [...services.ingress].map(([key, chain]) => `${tuple(key)} : jump ${chain}`);
  add("services", `${server} : verdict`, filtered);

  const clients = [...egress].filter(([, chain]) => services.forbidden.has(chain));
  add(
    "service_clients",
    `${address} : verdict`,
    clients.map(([ip, chain]) => `${ip} : jump ${chain}_services`),
  );
  for (const [chain, keys] of services.forbidden) {
    add(`${chain}_forbidden`, server, [...keys].map(tuple));
  }
  return sets;
}

function ipChains({ chains, services }: Compiled, layer: Layer): string {
  const { table } = layer;
  const forward = buildForwardExprs(layer);
  const backward = buildBackwardExprs(layer);

  const policyChecks = ({ suffix, client, server }: ConnectionExprs) => [
    `${client} vmap @egress${suffix}`,
    `${client} @nodes accept`,
    `${server} vmap @ingress${suffix}`,
  ];
  const to = `${table} daddr . meta l4proto . th dport`;

  return [
    chain("spoofed", [
      "type filter hook prerouting priority filter",
      // A tunnel may have an address in the pod CIDR too, and carries the packets of other nodes.
      `${table} saddr @nodes iifname @pod_interfaces meta iifkind { "bridge", "veth" } drop`,
    ]),
    chain("forward", [
      "type filter hook forward priority filter",
      `iifname "${SERVICE_LINK}" accept`,
      `oifname "${SERVICE_LINK}" goto services`,
      "ct state related accept",
      `ct state new tcp flags & syn == 0 tcp sport < ${FIRST_CLIENT_PORT} tcp dport >= ${FIRST_CLIENT_PORT} ct mark set ct mark or ${REVERSED}`,
      `ct mark and ${REVERSED} != 0 goto reversed`,
      ...policyChecks(forward),
    ]),
    chain("input", [
      "type filter hook input priority filter",
      'iifname "lo" accept',
      "goto services",
    ]),
    chain("services", [
      `${table} saddr . ${to} @own accept`,
      `${table} saddr @nodes accept`,
      `${table} saddr vmap @service_clients`,
      `${to} vmap @services`,
    ]),
    chain("reversed", policyChecks(backward)),
    ...sorted(chains).flatMap(([name, grants]) =>
      [forward, backward].map((ends) =>
        chain(`${name}${ends.suffix}`, [
          ...grants.flatMap((grant) =>
            grantRule(grant, name.startsWith("ingress") ? ends.client : ends.server, ends, layer),
          ),
          "drop",
        ]),
      ),
    ),
    ...sorted(services.clients).map(([name, clients]) =>
      chain(name, [
        ...clients.flatMap((others) =>
          (matchOthers(others, `${table} saddr`, layer) ?? []).map((match) => `${match} return`),
        ),
        "drop",
      ]),
    ),
    ...sorted(services.forbidden).map(([name]) =>
      chain(`${name}_services`, [`${to} @${name}_forbidden drop`]),
    ),
  ].join("\n");
}

function grantRule(
  { others, protocol, ports, servers }: Grant,
  other: string,
  { server, port }: ConnectionExprs,
  layer: Layer,
): string[] {
  const where = matchOthers(others, other, layer);
  const at = [
    ...(servers ? [`${server} @${servers}`] : []),
    ...(protocol ? [`meta l4proto ${protocol.toLowerCase()}`] : []),
    ...(ports ? [`${port} ${ports[0] === ports[1] ? ports[0] : ports.join("-")}`] : []),
  ];
  return (where ?? []).map((match) => [match, ...at, "return"].join(" ").trim());
}

/**
 * Returns the match expression for the peer's address, or undefined if no address of this IP family
 * can match.
 */
function matchOthers(
  others: Grant["others"],
  address: string,
  { family }: Layer,
): [string] | undefined {
  if (!others) return [""];
  if ("set" in others) return [`${address} @${others.set}`];
  const inFamily = ({ bits }: IpRange) => bits === (family === "IPv4" ? 32 : 128);
  if (!inFamily(others.range)) return undefined;
  const included = others.range.prefix === 0 ? [] : [`${address} ${formatCidr(others.range)}`];
  return [
    [
      ...included,
      ...others.except.filter(inFamily).map((range) => `${address} != ${formatCidr(range)}`),
    ].join(" "),
  ];
}

/**
 * Returns a map's entries, sorted by key. The order must not depend on which pod came first, or the
 * text would differ although the rules are the same.
 */
const sorted = <V>(map: ReadonlyMap<string, V>): [string, V][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1));
/** Turns "10.96.0.1 TCP 443" into an element of a set: "10.96.0.1 . tcp . 443". */
const tuple = (key: string): string => key.toLowerCase().replaceAll(" ", " . ");
