import type { Logger } from "@flotilla/base";
import type { Network } from "@flotilla/cluster-spec";

/** Connects the machines' network with the host and what the host reaches. */
export interface WayOut {
  /** Makes what is missing, so it may be called again. Resolves to messages for the user about changes to the host, and what doesn't work. */
  open(network: Network): Promise<string[]>;
  /** Removes everything outside of the cluster's own network, also what an earlier flotillad has made. */
  close(network: Network): Promise<void>;
}

/** Opens a way out. A cluster that reaches nothing outside still works, so a failure only leads to a message. */
export async function openAnyway(wayOut: WayOut, network: Network, log: Logger): Promise<string[]> {
  try {
    return await wayOut.open(network);
  } catch (error) {
    log.warn("could not connect the cluster with the host", { error });
    return [`Pods reach neither this host nor what is beyond it: ${(error as Error).message}`];
  }
}
