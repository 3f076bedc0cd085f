import { errorMessage } from "@flotilla/base";
import { openPacketSocket } from "@flotilla/linux/netns/packet-socket.ts";
import { openTap, type Receive } from "@flotilla/linux/netns/tap.ts";
import { run } from "@flotilla/process/command.ts";
import type { NetworkInterface } from "@flotilla/rpc/control/agent";
import { createOwnedTable, type OwnedTable } from "../nft-table.ts";

/** Packet marks and chain priorities are a hash of the fault's ID with this many bits. */
const ORDER_BITS = 24;
const REINJECTED_MARK = 0xf0000000;
/** These marks are above those of all reinjected packets, so the chains of all faults skip them. */
const DIVERTED_MARK = 0xf2000000;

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
  const route = {
    iface,
    tap: `flt-${id}-${index}`,
    table: `netdev flotilla-fault-${id}-${index}`,
    order: hashToOrder(id),
  };
  await using cleanup = new AsyncDisposableStack();

  let reinject: (frame: Buffer) => void;
  const tap = openTap(route.tap, iface.network, (writeToTap) => {
    reinject = writeToTap;
    return receive((frame) => reinject(frame));
  });
  cleanup.defer(tap.close);

  let table: OwnedTable;
  try {
    table = await forwardToTap(route);
  } catch (forwardError) {
    // WSL 2 lacks the statement `fwd`. There, nftables only marks the packets, and tc moves them to
    // the tap. They return through a packet socket, because a packet that tc has redirected would
    // skip the egress hook, and so the other faults.
    try {
      const socket = openPacketSocket(iface.device, iface.network, REINJECTED_MARK + route.order);
      cleanup.defer(socket.close);
      reinject = socket.send;
      cleanup.defer(await redirectMarkedPackets(route));
      table = await markPackets(route);
    } catch (cause) {
      throw new Error(
        `the packets of ${iface.device} can be diverted neither with nftables (${errorMessage(forwardError)}) nor with tc (${errorMessage(cause)})`,
        { cause },
      );
    }
  }
  cleanup.defer(table.release);

  const opened = cleanup.move();
  return { release: () => opened.disposeAsync() };
}

/** The way of one fault's packets from one interface to its tap. */
interface Route {
  iface: NetworkInterface;
  /** The name of the TAP interface. */
  tap: string;
  /** The family and name of the nftables table. */
  table: string;
  /** The fault's number. */
  order: number;
}

/** Returns the chain that applies a statement to the packets that the fault hasn't seen yet. */
function formatEgressChain({ iface, order }: Route, statement: string): string {
  const rules = iface.matches.map((match) => `${match} ${statement};`).join(" ");
  return `chain divert { type filter hook egress device ${iface.device} priority ${order}; meta mark >= ${REINJECTED_MARK + order} accept; ${rules} }`;
}

/** Installs the rules that forward packets to the tap, and from there back to the interface. */
function forwardToTap(route: Route): Promise<OwnedTable> {
  const { iface, tap, table, order } = route;
  const back = `chain reinject { type filter hook ingress device ${tap} priority 0; policy drop; meta mark set ${REINJECTED_MARK + order} fwd to ${iface.device}; }`;
  const out = formatEgressChain(route, `fwd to ${tap}`);
  return createOwnedTable(table, `{ flags owner; ${back}; ${out}; }`, iface.network);
}

/** Installs the rules that mark packets for `redirectMarkedPackets`. */
function markPackets(route: Route): Promise<OwnedTable> {
  const out = formatEgressChain(route, `meta mark set ${DIVERTED_MARK + route.order} accept`);
  return createOwnedTable(route.table, `{ flags owner; ${out}; }`, route.iface.network);
}

/**
 * Adds a filter that redirects the packets with the fault's mark to the tap; see tc-bpf(8). If this
 * process is killed, the filter stays, but no packet gets that mark any more.
 * @returns a function that removes the filter
 */
async function redirectMarkedPackets({ iface, tap, order }: Route): Promise<() => Promise<void>> {
  const tc = (...lines: string[]) =>
    run(["nsenter", `--net=${iface.network}`, "tc", "-batch", "-"], {
      stdin: `${lines.join("\n")}\n`,
    });
  // Classic BPF is the one classifier for marks that all tested kernels have.
  const program = [
    "32 0 0 4294963220", // load the mark (SKF_AD_OFF + SKF_AD_MARK)
    `21 0 1 ${DIVERTED_MARK + order}`, // if it differs, skip the next instruction
    "6 0 0 4294967295", // return a match
    "6 0 0 0", // return no match
  ];
  const filter = `dev ${iface.device} egress protocol all priority 1 handle ${order} bpf`;
  await tc(
    `qdisc replace dev ${iface.device} clsact`,
    `filter replace ${filter} bytecode "${program.length},${program.join()}" action mirred egress redirect dev ${tap}`,
  );
  return async () => {
    await tc(`filter delete ${filter}`).catch(() => {
      // The interface was deleted, and its filters with it.
    });
  };
}

/** Hashes a fault's ID to a number that is unlikely to collide. */
function hashToOrder(id: string): number {
  let order = 0;
  for (const char of id) order = (order * 31 + char.charCodeAt(0)) % 2 ** ORDER_BITS;
  return order + 1;
}
