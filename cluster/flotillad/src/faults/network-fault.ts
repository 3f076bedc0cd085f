import { lookup } from "node:dns/promises";
import { errorMessage } from "@flotilla/base";
import { hostAddressOf } from "@flotilla/cluster-spec";
import { type Effect, type InjectedFault, isLossOnly } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { isIpOrCidr, lossEffect } from "@flotilla/node-agent";
import type { NetworkFault } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import { HOST_NAME } from "../egress/index.ts";
import type { FaultDeps } from "./dependencies.ts";
import { divideNetworkFault } from "./network-shares.ts";
import { agentHost, type Share, SharedFault, totalHits } from "./shared-fault.ts";

/** No node can have this name. */
const GATEWAY = "the gateway";
const INTERVAL_MS = 1000;

/** @throws UsageError if a flow is invalid */
export async function networkFault(cluster: Cluster, deps: FaultDeps, id: string, requested: NetworkFault): Promise<InjectedFault> {
  checkFlows(cluster, requested);
  const hostAddress = hostAddressOf(cluster.spec.network);
  const podFlows = requested.podFlows.map(async (flow) => ({ ...flow, addresses: await resolve(flow.addresses, hostAddress) }));
  const fault = { ...requested, podFlows: await Promise.all(podFlows) };
  const shares = (): Share[] => {
    const attached = cluster.all().filter(({ macAddress }) => macAddress !== "");
    // No flow can name the gateway, so nobody needs its address.
    const hosts = new Map([...attached.map(({ name, macAddress }) => [name, macAddress] as const), [GATEWAY, ""]]);
    return [...divideNetworkFault(fault, hosts)].flatMap(([name, kind]) => {
      const node = cluster.node(name);
      // A paused container gets its share when it resumes.
      return node?.container === "silent"
        ? []
        : [{ name, host: node ? agentHost(node) : deps.gateway, fault: { id, components: [], kind } }];
    });
  };
  const combine = isLossOnly(fault) ? (effects: readonly Effect[]) => lossEffect(totalHits(effects)) : listByHost;
  return SharedFault.prepare({ shares, interval_ms: INTERVAL_MS, combine }, deps.clock);
}

function listByHost(effects: readonly (Effect & { name: string })[]): Effect {
  const texts = effects.filter(({ hits }) => hits > 0).map(({ name, text }) => (effects.length > 1 ? `${name}: ${text}` : text));
  return { hits: totalHits(effects), text: texts.join("; ") || "no packet yet" };
}

function checkFlows(cluster: Cluster, { flows, podFlows }: NetworkFault): void {
  if (flows.length + podFlows.length === 0) throw new UsageError("a network fault needs at least one flow");
  const loop = flows.find(({ from, to }) => from === to);
  if (loop) throw new UsageError(`packets from "${loop.from}" to itself don't pass the network between nodes`);
  const names = [...flows.flatMap(({ from, to }) => [from, to]).filter(Boolean), ...podFlows.map(({ pod }) => pod?.node ?? "")];
  const unknown = names.find((name) => !cluster.node(name));
  if (unknown !== undefined) throw new UsageError(`there is no node "${unknown}"`);
}

/** Resolves hostnames, including HOST_NAME, to addresses with the host's resolver. The caller has already resolved Service names. */
async function resolve(texts: readonly string[], hostAddress: string): Promise<string[]> {
  const found = texts.map(async (text) => {
    if (isIpOrCidr(text)) return [text];
    if (text === HOST_NAME) return [hostAddress];
    const addresses = await lookup(text, { all: true }).catch((cause) => {
      throw new UsageError(`"${text}" is not a Service, and the host can't resolve it: ${errorMessage(cause)}`, { cause });
    });
    return addresses.map(({ address }) => address);
  });
  return (await Promise.all(found)).flat();
}
