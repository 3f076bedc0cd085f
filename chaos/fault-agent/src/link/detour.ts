import { openTap, type Receive } from "@flotilla/linux/netns/tap.ts";
import type { NetworkInterface } from "@flotilla/rpc/control/agent";
import { type HeldRules, holdRules } from "../held-rules.ts";

/** Marks and priorities of chains come from the fault's id, in this many bits. */
const ORDER_BITS = 24;
const MARK = 0xf0000000;

export interface Way {
  card: NetworkInterface;
  receive: Receive;
}

/** Leads packets of several network cards through this process. If that fails for one of them, the others are left alone, too. */
export async function openDetours(id: string, ways: readonly Way[], workDir: string): Promise<HeldRules[]> {
  const opened = await Promise.allSettled(ways.map((way, index) => openDetour(id, index, way, workDir)));
  const detours = opened.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  const failure = opened.find((each) => each.status === "rejected");
  if (!failure) return detours;
  await Promise.all(detours.map((detour) => detour.release()));
  throw failure.reason;
}

/**
 * Leads packets that would leave through a network card through this process instead:
 *
 *   sender ──▶ card, egress hook ──▶ tap ──▶ this process ──▶ tap, ingress hook ──▶ card ──▶ receiver
 *
 * Connections don't notice it, whether they were open before or not. Each fault has its own number. It is the priority of the
 * fault's chain and part of the mark of the packets that come back. A packet skips the chains up to its mark, so that it passes
 * every fault of the card once.
 */
async function openDetour(id: string, index: number, { card, receive }: Way, workDir: string): Promise<HeldRules> {
  const name = `flt-${id}-${index}`;
  const tap = openTap(name, card.network, workDir, receive);
  const order = orderOf(id);
  const mark = MARK + order;
  const rules = card.matches.map((match) => `${match} fwd to ${name};`).join(" ");
  const back = `chain back { type filter hook ingress device ${name} priority 0; policy drop; meta mark set ${mark} fwd to ${card.device}; }`;
  const out = `chain out { type filter hook egress device ${card.device} priority ${order}; meta mark >= ${mark} accept; ${rules} }`;
  const table = `{ flags owner; ${back}; ${out}; }`;
  try {
    const held = await holdRules(`netdev flotilla-fault-${id}-${index}`, table, card.network, workDir);
    return { release: () => held.release().finally(tap.close) };
  } catch (error) {
    tap.close();
    throw error;
  }
}

/** A number for a fault that hardly any other has. */
function orderOf(id: string): number {
  let order = 0;
  for (const char of id) order = (order * 31 + char.charCodeAt(0)) % 2 ** ORDER_BITS;
  return order + 1;
}
