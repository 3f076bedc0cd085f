import type { Node } from "@flotilla/api";
import { getIpFamily, type Logger } from "@flotilla/base";
import { runNft } from "@flotilla/forwarding/kernel.ts";
import { type Bridge, enableBridgeNetfilter, listPodBridges } from "./pod-bridges.ts";

const TABLE = "flotilla-bridge-redirects";

/**
 * Makes the traffic between the pods on these bridges pass the hooks of the node's IP stack. Where
 * br_netfilter is missing, rules address that traffic to the node, which then routes it.
 * @throws Error if the kernel can do neither
 */
export async function redirectBridges(bridges: readonly Bridge[]): Promise<void> {
  if (bridges.length === 0 || enableBridgeNetfilter()) return;
  await runNft(redirectTable(bridges)).catch((cause: Error) => {
    throw new Error(
      `the module br_netfilter isn't loaded, and the kernel rejects rules for bridges (${cause.message})`,
      { cause },
    );
  });
}

/**
 * Keeps the node's bridges redirected. Otherwise a pod reached through a Service would respond
 * directly over the bridge, and the kernel couldn't reverse the NAT.
 */
export class BridgeRedirects {
  private readonly log: Logger;
  private bridges: readonly Bridge[] = [];
  /** Whether the kernel accepted the redirect rules. */
  private accepted = true;

  constructor(log: Logger) {
    this.log = log;
  }

  /**
   * Returns the bridges whose traffic still bypasses the IP stack, because the kernel rejected the
   * rules.
   */
  get missing(): readonly Bridge[] {
    return this.accepted ? [] : this.bridges;
  }

  /**
   * Updates the redirect rules for the node's bridges. It must be called periodically, because a
   * node has no bridge before its first pod.
   * @returns whether `missing` may have changed
   */
  async sync(node: Node | undefined): Promise<boolean> {
    const bridges = enableBridgeNetfilter() ? [] : listPodBridges(node);
    if (JSON.stringify(bridges) === JSON.stringify(this.bridges)) return false;
    this.bridges = bridges;
    const before = this.accepted;
    try {
      await redirectBridges(bridges);
      this.accepted = true;
    } catch (error) {
      this.log.warn("cannot preserve client IPs for same-node traffic", {
        error: (error as Error).message,
      });
      this.accepted = false;
    }
    return !before || !this.accepted;
  }
}

/** Returns the nft script that redirects bridged pod-to-pod traffic through the node's IP stack. */
const redirectTable = (bridges: readonly Bridge[]): string => `table bridge ${TABLE} {
}
delete table bridge ${TABLE}
table bridge ${TABLE} {
  chain prerouting {
    type filter hook prerouting priority dstnat;
    meta pkttype { broadcast, multicast } accept
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    ${bridges.map(redirectRule).join("\n    ")}
  }
  # ICMP redirects would make pods bypass the IP stack again.
  chain output {
    type filter hook output priority filter;
    icmp type redirect drop
    icmpv6 type nd-redirect drop
  }
}
`;

function redirectRule({ range, mac }: Bridge): string {
  const ip = getIpFamily(range) === "IPv4" ? "ip" : "ip6";
  return `${ip} saddr ${range} ${ip} daddr ${range} ether daddr set ${mac} meta pkttype set host accept`;
}
