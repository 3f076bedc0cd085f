import { Resolver } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import { type Clock, retry } from "@flotilla/base";

/**
 * How the lookup of the container's name is retried. The engine's DNS server learns a container's
 * name shortly after it has started.
 */
const LOOKUP = { timeoutMs: 60_000, intervalMs: 500 };

/**
 * Returns the number at the end of a container's name, or undefined if it has none.
 * @param name with the network as its domain. Compose 1 has "shop_worker_2.shop_default", and later
 *   versions "shop-worker-2.shop_default"
 */
export const replicaNumber = (name: string): string | undefined =>
  /^[^.]*[-_](\d+)(?:\.|$)/.exec(name)?.[1];

/**
 * Returns which replica of its Compose service this container is. Compose only puts that into the
 * container's name, which the engine's DNS server returns.
 * @throws Error if the container isn't a replica
 */
export function lookUpReplicaNumber(clock: Clock): Promise<string> {
  return retry(clock, LOOKUP, async () => {
    const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    const address = own.find(({ family, internal }) => family === "IPv4" && !internal)?.address;
    if (!address) throw new Error("this container isn't connected to a network");
    // Unlike `reverse`, this doesn't read /etc/hosts, which has the container's ID.
    const names = await new Resolver().resolvePtr(
      `${address.split(".").toReversed().join(".")}.in-addr.arpa`,
    );
    const number = names.map(replicaNumber).find((each) => each !== undefined);
    if (!number) {
      throw new Error(`the name of this container (${names.join(", ")}) doesn't end with a number`);
    }
    return number;
  });
}
