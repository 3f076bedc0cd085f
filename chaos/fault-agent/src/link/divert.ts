import { openTap, type Receive } from "@flotilla/linux/netns/tap.ts";
import type { NetworkInterface } from "@flotilla/rpc/control/agent";
import { createOwnedTable, type OwnedTable } from "../nft-table.ts";

/** Packet marks and chain priorities are a hash of the fault's ID with this many bits. */
const ORDER_BITS = 24;
const MARK = 0xf0000000;

export interface Diversion {
  iface: NetworkInterface;
  receive: Receive;
}

/**
 * Diverts packets of several network interfaces through this process. If one fails, the others are
 * rolled back.
 */
export async function divertAll(
  id: string,
  diversions: readonly Diversion[],
): Promise<OwnedTable[]> {
  const opened = await Promise.allSettled(
    diversions.map((target, index) => divert(id, index, target)),
  );
  const diverted = opened
    .filter((result) => result.status === "fulfilled")
    .map(({ value }) => value);
  const failure = opened.find((each) => each.status === "rejected");
  if (!failure) return diverted;
  await Promise.all(diverted.map((diversion) => diversion.release()));
  throw failure.reason;
}

/**
 * Diverts the egress packets of a network interface through this process:
 *
 *   sender ──▶ interface, egress hook ──▶ tap ──▶ this process ──▶ tap, ingress hook ──▶ interface ──▶ receiver
 *
 * This is transparent to new and established connections. Each fault has its own number, which is
 * the priority of its chain and part of the mark on reinjected packets. A packet skips the chains
 * up to its mark, so it passes through each fault on the interface once.
 */
async function divert(
  id: string,
  index: number,
  { iface, receive }: Diversion,
): Promise<OwnedTable> {
  const name = `flt-${id}-${index}`;
  const tap = openTap(name, iface.network, receive);
  const order = hashToOrder(id);
  const mark = MARK + order;
  const rules = iface.matches.map((match) => `${match} fwd to ${name};`).join(" ");
  const back = `chain reinject { type filter hook ingress device ${name} priority 0; policy drop; meta mark set ${mark} fwd to ${iface.device}; }`;
  const out = `chain divert { type filter hook egress device ${iface.device} priority ${order}; meta mark >= ${mark} accept; ${rules} }`;
  const table = `{ flags owner; ${back}; ${out}; }`;
  try {
    const owned = await createOwnedTable(
      `netdev flotilla-fault-${id}-${index}`,
      table,
      iface.network,
    );
    return { release: () => owned.release().finally(tap.close) };
  } catch (error) {
    tap.close();
    throw error;
  }
}

/** Hashes a fault's ID to a number that is unlikely to collide. */
function hashToOrder(id: string): number {
  let order = 0;
  for (const char of id) order = (order * 31 + char.charCodeAt(0)) % 2 ** ORDER_BITS;
  return order + 1;
}
