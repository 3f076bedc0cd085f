import { getOrInsert } from "@flotilla/base";
import { type CallsEntry, type Key, type LiveTable, listEntries } from "@flotilla/recording";

/** A destination counts as failing for this long, although later connections have succeeded. */
const FAILING_MS = 10_000;
/** Bounds the memory that a pod which scans the network can take between two updates. */
const MAX_DESTINATIONS = 100;

/** The outcome of an attempt to open a TCP connection. The ends are IP addresses. */
export interface Attempt {
  client: string;
  destination: string;
  isAccepted: boolean;
}

interface History {
  isLastAccepted: boolean;
  failedMs: number;
}

/** Remembers which Services and pods each pod connects to, for as long as both exist. */
export class CallGraph {
  private readonly clients = new Map<string, Map<string, History>>();

  record({ client, destination, isAccepted }: Attempt, nowMs: number): void {
    const destinations = getOrInsert(this.clients, client, () => new Map<string, History>());
    const before = destinations.get(destination);
    if (!before && destinations.size >= MAX_DESTINATIONS) return;

    const failedMs = isAccepted ? (before?.failedMs ?? Number.NEGATIVE_INFINITY) : nowMs;
    destinations.set(destination, { isLastAccepted: isAccepted, failedMs });
  }

  clear(): void {
    this.clients.clear();
  }

  /** Replaces all "calls" entries, and forgets the addresses that the table doesn't have. */
  publish(live: LiveTable, nowMs: number): void {
    const pods = indexPods(live);
    const services = new Set([...listEntries(live.table, "service")].map(([, s]) => s.address));
    const entries = new Map<Key<"calls">, CallsEntry>();

    for (const [client, destinations] of this.clients) {
      const pod = pods.get(client);
      for (const [address, { isLastAccepted, failedMs }] of destinations) {
        if (!pod || !(pods.has(address) || services.has(address))) {
          destinations.delete(address);
          continue;
        }
        const entry = getOrInsert(entries, `calls/${pod}`, () => ({ destinations: {} }));
        const isFailing = !isLastAccepted || nowMs - failedMs < FAILING_MS;
        entry.destinations[address] = isFailing ? "failing" : "working";
      }
      if (destinations.size === 0) this.clients.delete(client);
    }

    for (const [key] of [...listEntries(live.table, "calls")]) {
      if (!entries.has(key)) live.delete(key);
    }
    for (const [key, entry] of entries) live.set(key, entry);
  }
}

/**
 * Returns "NAMESPACE/NAME" of the pods by their addresses. One that shares its node's address is
 * left out, since the kubelet's probes come from there too.
 */
function indexPods({ table }: LiveTable): Map<string, string> {
  const pods = new Map<string, string>();
  for (const [key, { addresses = [], status }] of listEntries(table, "pod")) {
    if (status === "Completed") continue; // another pod may have its address by now
    for (const address of addresses) pods.set(address, key.slice("pod/".length));
  }
  for (const [, { address }] of listEntries(table, "node")) pods.delete(address);
  return pods;
}
