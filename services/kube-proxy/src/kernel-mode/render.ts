import { getIpFamily, type IpFamily } from "@flotilla/base";
import { allBackends, type Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import {
  buildLayers,
  chain,
  digest,
  type Layer,
  type NftSet,
  type Ruleset,
} from "../nft/ruleset.ts";
import type { EndpointNumbers } from "./endpoint-numbers.ts";

/** The name of the nftables table, which is the same as upstream's. */
export const TABLE = "kube-proxy";

export interface NetworkConfig {
  families: readonly IpFamily[];
  podRanges: readonly string[];
  /** The Service CIDRs. */
  serviceRanges: readonly string[];
  /** Pod CIDRs whose bridged traffic bypasses these rules. */
  bridgedRanges: readonly string[];
}

/**
 * The rules store the chosen endpoint's number in the packet mark. These bits identify the mark as
 * ours and select whether the source IP is preserved or masqueraded.
 */
const PROXY_MARK = 0x2000_0000;
const PRESERVE_SOURCE_MARK = 0x4000_0000;
const MASQUERADE_MARK = 0x8000_0000;

const MAX_SIZE = 32_768;

/**
 * The sizes of the load-balancing chains. There is one chain per size, which picks among that many
 * endpoints. A Service with more than 32 uses one of the large sizes and lists its endpoints
 * repeatedly, so that each gets about the same share. The chains therefore never change.
 */
const SIZES = [...Array.from({ length: 32 }, (_, i) => i + 1), 512, 4096, MAX_SIZE];
const MIN_ROUNDS = 8;
/**
 * In-cluster clients may get different endpoints than external ones. Theirs start at this offset in
 * `choices`.
 */
const INTERNAL_OFFSET = 65_536;

/**
 * Renders the nftables rules that forward Service traffic.
 *
 *     address, protocol, port ─ services ─▶ pick_3: 0, 1 or 2 ─ choices ─▶ endpoint number ─ endpoints ─▶ its address and port
 *  The rules run for the first packet of a connection, and conntrack handles the rest. Endpoint changes only update map elements.
 */
export function render(
  rules: Iterable<Rule>,
  numbers: EndpointNumbers,
  network: NetworkConfig,
): Ruleset {
  const all = [...rules];
  const sets = new Map<string, NftSet>();
  const chains = new Map<"ip" | "ip6", string>();
  for (const layer of buildLayers(network.families)) {
    const familyRules = all.filter(({ address }) => getIpFamily(address) === layer.family);
    const restricted = familyRules.filter(({ sources }) => sources);
    const timeouts = [
      ...new Set(
        familyRules
          .map(({ affinityMs }) => affinityMs)
          .filter((affinityMs) => affinityMs !== undefined)
          .map(toSeconds),
      ),
    ].sort();
    for (const [name, set] of buildSets(familyRules, numbers, layer, timeouts)) {
      sets.set(`${layer.table} ${name}`, set);
    }
    chains.set(layer.table, renderChains(layer, network, timeouts, restricted));
  }
  return { table: TABLE, sets, chains };
}

const toSeconds = (durationMs: number): number => Math.ceil(durationMs / 1000);
const sourceChain = ({ sources = [] }: Rule): string => `from_${digest(sources.join())}`;

function buildSets(
  rules: readonly Rule[],
  numbers: EndpointNumbers,
  { address }: Layer,
  timeouts: readonly number[],
): Map<string, NftSet> {
  const service = `${address} . inet_proto . inet_service`;
  const found = {
    services: new Set<string>(),
    internalSources: new Set<string>(),
    sticky: new Set<string>(),
    restricted: new Set<string>(),
    noEndpoints: new Set<string>(),
    choices: new Set<string>(),
    endpoints: new Set<string>(),
    hairpins: new Set<string>(),
  };

  for (const rule of rules) {
    const key = formatRuleKey(rule);
    const { backends, internal, affinityMs, sources, preserveSource } = rule;

    /**
     * Adds the map elements for these endpoints, and returns the size of the chain that picks among
     * them.
     */
    const choose = (candidates: readonly string[], first: number, snatMark: number): number => {
      const size =
        SIZES.find(
          (each) => each === candidates.length || each >= MIN_ROUNDS * candidates.length,
        ) ?? MAX_SIZE;
      const marks = candidates.map((backend) => {
        const { host, port } = splitHostPort(backend);
        const mark = PROXY_MARK + snatMark + numbers.of(endpointId(rule, backend));
        found.endpoints.add(`${mark} : ${host} . ${port}`);
        found.hairpins.add(`${host} . ${host}`);
        return mark;
      });
      for (let i = 0; i < size; i++) {
        found.choices.add(`${key} . ${first + i} : ${marks[i % marks.length]}`);
      }
      return size;
    };

    if (sources) found.restricted.add(`${key} : jump ${sourceChain(rule)}`);
    const snatMark = !preserveSource
      ? MASQUERADE_MARK
      : preserveSource.includes("0.0.0.0/0")
        ? PRESERVE_SOURCE_MARK
        : 0;
    if (backends.length === 0) {
      found.noEndpoints.add(key);
    } else {
      found.services.add(`${key} : jump pick_${choose(backends, 0, snatMark)}`);
    }
    if (internal?.backends.length) {
      found.internalSources.add(
        `${key} : jump inside_${choose(internal.backends, INTERNAL_OFFSET, 0)}`,
      );
    }

    if (affinityMs !== undefined && allBackends(rule).length > 0) {
      found.sticky.add(`${key} : goto sticky_${toSeconds(affinityMs)}`);
    }
  }

  return new Map<string, NftSet>([
    ["services", { type: `${service} : verdict`, elements: found.services }],
    ["insiders", { type: `${service} : verdict`, elements: found.internalSources }],
    ["sticky", { type: `${service} : verdict`, elements: found.sticky }],
    ["restricted", { type: `${service} : verdict`, elements: found.restricted }],
    ["closed", { type: service, elements: found.noEndpoints }],
    ["choices", { type: `${service} . mark : mark`, elements: found.choices }],
    ["endpoints", { type: `mark : ${address} . inet_service`, elements: found.endpoints }],
    ["selves", { type: `${address} . ${address}`, elements: found.hairpins }],
    ...timeouts.map((timeout): [string, NftSet] => {
      const properties = `size ${MAX_CLIENTS}; flags dynamic,timeout;`;
      return [
        `clients_${timeout}`,
        { type: `${address} . ${service} : mark`, elements: new Set(), properties },
      ];
    }),
  ]);
}

/** Maximum number of session affinity entries per timeout value. */
const MAX_CLIENTS = 65_536;

const formatRuleKey = ({ address, protocol, port }: Rule): string =>
  `${address} . ${protocol.toLowerCase()} . ${port}`;

/**
 * Returns the identity by which an endpoint gets its number. With session affinity, clients keep
 * this number, so each Service has its own numbers. Otherwise a client could stay with an endpoint
 * that has left this Service but still belongs to another one.
 */
export const endpointId = ({ key, affinityMs }: Rule, backend: string): string =>
  affinityMs === undefined ? backend : `${key} ${backend}`;

function renderChains(
  { table }: Layer,
  network: NetworkConfig,
  timeouts: readonly number[],
  restricted: readonly Rule[],
): string {
  const of = (ranges: readonly string[]) =>
    ranges.filter((range) => (getIpFamily(range) === "IPv4") === (table === "ip"));
  const [pods, services, bridgedRanges] = [
    network.podRanges,
    network.serviceRanges,
    network.bridgedRanges,
  ].map(of) as [string[], string[], string[]];

  const service = `${table} daddr . meta l4proto . th dport`;
  const client = `${table} saddr . ${service}`;
  const forward = `meta l4proto { tcp, udp } dnat ${table} to meta mark map @endpoints`;
  // Upstream uses the expressions `numgen` and `fib`, which Docker Desktop's kernel may lack.
  const pick = (size: number, offset = "") => [
    `meta mark set jhash meta random mod ${size}${offset}`,
    `meta mark set ${service} . meta mark map @choices`,
  ];
  const notFromPod = pods.length > 0 ? `${table} saddr != { ${pods.join(", ")} } ` : "";
  // The node's own packets have no incoming interface.
  const outside = `${notFromPod}meta iif != 0`;
  const choose = [`${service} vmap @services`, `${service} vmap @insiders`];
  const preserveSourceIp = `snat to ${table} saddr`;
  const reject = (condition: string) => [
    `${condition} meta l4proto tcp reject with tcp reset`,
    `${condition} reject`,
  ];

  return [
    ...SIZES.map((size) => chain(`pick_${size}`, pick(size))),
    ...SIZES.map((size) =>
      chain(`inside_${size}`, [`${outside} return`, ...pick(size, ` offset ${INTERNAL_OFFSET}`)]),
    ),
    ...timeouts.map((timeout) => {
      const map = `@clients_${timeout}`;
      const value = `{ ${client} timeout ${timeout}s : meta mark }`;
      return chain(`sticky_${timeout}`, [
        // If the endpoint was removed, the last lookup of this rule misses, and the following rules
        // pick another one.
        `meta mark set ${client} map ${map} update ${map} ${value} ${forward}`,
        ...choose,
        `delete ${map} { ${client} : meta mark }`,
        `update ${map} ${value}`,
        forward,
      ]);
    }),
    chain("translate", [
      `${service} vmap @sticky`,
      ...choose,
      `meta mark and ${PROXY_MARK} != 0 ${forward}`,
    ]),
    chain("prerouting", ["type nat hook prerouting priority dstnat", "jump translate"]),
    chain("output", ["type nat hook output priority -100", "jump translate"]),
    // Runs before the SNAT rules of other software, since the first SNAT decision wins.
    chain("postrouting", [
      "type nat hook postrouting priority 90",
      `meta mark and ${PROXY_MARK} == 0 accept`,
      `oifname "lo" ${preserveSourceIp}`,
      `${table} saddr . ${table} daddr @selves masquerade`,
      ...bridgedRanges.map((range) => `${table} saddr ${range} ${table} daddr ${range} masquerade`),
      // Destinations outside this node and the pod network have no route to pods.
      ...(pods.length > 0 ? [`${table} daddr != { ${pods.join(", ")} } masquerade`] : []),
      `meta mark and ${MASQUERADE_MARK} != 0 masquerade`,
      `meta mark and ${PRESERVE_SOURCE_MARK} != 0 ${preserveSourceIp}`,
      ...(pods.length > 0 ? [`${table} saddr { ${pods.join(", ")} } ${preserveSourceIp}`] : []),
      "masquerade",
    ]),
    // Removes our bits from the packet's mark, since later rules of other software may use the same
    // bits.
    chain("unmark", [
      "type filter hook postrouting priority 110",
      `meta mark and ${PROXY_MARK} != 0 meta mark set 0`,
    ]),
    ...[
      ...new Map(
        restricted
          .map((rule) => (rule.sources ? ([sourceChain(rule), rule.sources] as const) : undefined))
          .filter((entry) => entry !== undefined),
      ),
    ].map(([name, sources]) => {
      const ranges = of(sources);
      return chain(name, [
        ...(ranges.length > 0 ? [`${table} saddr { ${ranges.join(", ")} } return`] : []),
        ...reject(""),
      ]);
    }),
    chain("sources", ["type filter hook prerouting priority -110", `${service} vmap @restricted`]),
    chain("own_sources", ["type filter hook output priority -110", `${service} vmap @restricted`]),
    chain("closed_here", [
      "type filter hook input priority filter",
      // Localhost NodePorts need route_localnet, which would also expose ports bound to 127.0.0.1
      // to the local network.
      ...(table === "ip"
        ? ['iifname != "lo" ip daddr 127.0.0.0/8 ct state { new, invalid, untracked } drop']
        : []),
      ...(services.length > 0 ? reject(`${table} daddr { ${services.join(", ")} }`) : []),
      ...reject(`${service} @closed`),
    ]),
    chain("closed_elsewhere", [
      "type filter hook forward priority filter",
      ...reject(`${service} @closed`),
    ]),
    chain("closed_to_own", [
      "type filter hook output priority filter",
      ...reject(`${service} @closed`),
    ]),
  ].join("\n");
}
