import type { IpFamily } from "@flotilla/base";
import type { AuxiliaryWrite } from "../storage/etcd-store.ts";
import type { Reservations } from "./service-hook.ts";

/**
 * The first port that upstream returns for a dry run. It is outside the node port range, so it
 * can't be confused with a real allocation.
 */
const DRY_RUN_PORT = 32_769;

/** What dry runs need to know about addresses and ports. */
export interface Free {
  families: Reservations["families"];
  addresses: {
    isInRange(address: string): boolean;
    networkAddress(family: IpFamily): string | undefined;
  };
  ports: { range: string; includes(port: number): boolean; isFree(port: number): boolean };
}

/**
 * Simulates address and port allocation for a dry run. As in upstream, a Service that requests no
 * specific address gets the CIDR's network address, and requested addresses are only checked
 * against the CIDR.
 */
export function dryRunReservations({ families, addresses, ports }: Free): Reservations {
  /**
   * The Service's highest node port so far. As in upstream, a port that names no node port gets the
   * number after it.
   */
  let highest: number | undefined;

  /**
   * Returns a placeholder record. A dry run writes none, but must still detect duplicates within
   * the Service.
   */
  const placeholder = (number: string | number): AuxiliaryWrite => ({
    key: String(number),
    revision: 0,
    value: undefined,
  });

  return {
    families,
    addresses: {
      claim: async (address) => (addresses.isInRange(address) ? placeholder(address) : "outside"),
      async claimAny(_owner, family) {
        const chosen = addresses.networkAddress(family);
        return chosen === undefined ? undefined : { chosen, claim: placeholder(chosen) };
      },
    },
    ports: {
      range: ports.range,
      includes: (port) => ports.includes(port),
      async claim(port) {
        if (!ports.isFree(port)) return "taken";
        highest = Math.max(highest ?? 0, port);
        return placeholder(port);
      },
      async claimAny() {
        highest = highest === undefined ? DRY_RUN_PORT : highest + 1;
        return { chosen: highest, claim: placeholder(highest) };
      },
    },
  };
}
