import type { Logger } from "@flotilla/base";
import type { Network } from "@flotilla/cluster-spec";

export interface UplinkOptions {
  /**
   * Set for an isolated cluster with allowed destinations. The gateway masquerades its packets, so
   * the host gets no routes to its pods and Services, whose CIDRs another cluster may also use.
   */
  isIsolated?: boolean;
}

/** Connects the node network to the host and beyond. */
export interface Uplink {
  /**
   * Connects the cluster to the outside. Idempotent. Resolves to messages for the user about
   * changes to the host and about limitations.
   */
  open(network: Network, options?: UplinkOptions): Promise<string[]>;
  /**
   * Removes everything outside the cluster's own network, including what a previous flotillad
   * created.
   */
  close(network: Network): Promise<void>;
}

/** Opens the uplink. A cluster works without egress, so a failure is only reported as a message. */
export async function tryOpenUplink(
  uplink: Uplink,
  network: Network,
  log: Logger,
): Promise<string[]> {
  try {
    return await uplink.open(network);
  } catch (error) {
    log.warn("could not connect the cluster with the host", { error });
    return [`Pods reach neither this host nor what is beyond it: ${(error as Error).message}`];
  }
}
