import type { Node } from "@flotilla/api";
import {
  type Clock,
  formatCidr,
  getIpFamily,
  type IpFamily,
  type Logger,
  mustParseCidr,
} from "@flotilla/base";
import { ClientAliases, getAliasRange } from "@flotilla/forwarding";
import { makeLocal, runNft } from "@flotilla/forwarding/kernel.ts";
import { BridgeRedirects } from "./bridge-redirects.ts";
import type { Bridge } from "./pod-bridges.ts";

/** Preserves the client's source IP for Service endpoints. */
export class ClientAddresses {
  readonly aliases: ClientAliases;
  private readonly redirects: BridgeRedirects;

  constructor(deps: { clock: Clock; log: Logger }, podRanges: readonly string[]) {
    this.redirects = new BridgeRedirects(deps.log);
    const exceptions = () => getExceptions(podRanges, this.redirects.missing);
    this.aliases = new ClientAliases(
      { ...deps, nft: runNft, makeLocal },
      { ranges: podRanges, exceptions },
    );
  }

  /**
   * Updates the rules that preserve client addresses. It must be called periodically, because a
   * node has no bridge before its first pod.
   */
  async sync(node: Node | undefined): Promise<void> {
    if (await this.redirects.sync(node)) await this.aliases.write();
  }
}

/**
 * Returns nftables matches for the connections that must be masqueraded, because their responses
 * would not come back:
 * - Endpoints that are neither pods nor on this node have no route to pods.
 * - Pods on `direct` bridges respond to each other directly.
 */
export function getExceptions(
  podRanges: readonly string[],
  direct: readonly Bridge[],
): Record<IpFamily, string[]> {
  const of = (family: IpFamily, ip: string) => {
    const pods = podRanges.filter((range) => getIpFamily(range) === family);
    const ranges = direct
      .map(({ range }) => range)
      .filter((range) => getIpFamily(range) === family);
    return [
      ...(pods.length > 0 ? [`${ip} daddr != { ${pods.join(", ")} } oifname != "lo"`] : []),
      ...ranges.map(
        (range) =>
          `${ip} saddr ${formatCidr(getAliasRange(mustParseCidr(range)))} ${ip} daddr ${range}`,
      ),
    ];
  };
  return { IPv4: of("IPv4", "ip"), IPv6: of("IPv6", "ip6") };
}
