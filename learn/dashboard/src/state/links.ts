import { type FaultEntry, type Key, listEntries, type Table } from "@flotilla/recording";

/** A fault on the link between two nodes, whose names are in alphabetical order. */
export interface LinkFault {
  a: string;
  b: string;
  fault: Key<"fault">;
  action: string;
  label: string;
  /** The node whose packets are affected, or undefined if both directions are. */
  onlyFrom?: string;
}

/** Returns the links affected by active network faults. */
export function linkFaults(table: Table): LinkFault[] {
  // Hollow nodes don't talk to each other.
  const nodeNames = [...listEntries(table, "node")]
    .filter(([, { pool }]) => pool === undefined)
    .map(([key]) => key.slice("node/".length));
  return [...listEntries(table, "fault")].flatMap(([key, fault]) =>
    listLinkFaults(key, fault, nodeNames),
  );
}

function listLinkFaults(
  fault: Key<"fault">,
  { action, label = action, flows = [] }: FaultEntry,
  nodeNames: readonly string[],
): LinkFault[] {
  const links = new Map<string, LinkFault>();
  for (const { from, to } of flows) {
    // An empty name stands for all other nodes.
    for (const source of from ? [from] : nodeNames) {
      for (const target of to ? [to] : nodeNames) {
        if (source === target) continue;
        const [a, b] = [source, target].sort() as [string, string];
        const known = links.get(`${a} ${b}`);
        if (!known) {
          links.set(`${a} ${b}`, { a, b, fault, action, label, onlyFrom: source });
        } else if (known.onlyFrom !== source) {
          delete known.onlyFrom;
        }
      }
    }
  }
  return [...links.values()];
}
