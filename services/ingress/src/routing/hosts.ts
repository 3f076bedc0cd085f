import { beforeFirst } from "@flotilla/base";

const MAX_NAME_LENGTH = 253;

/**
 * Maps hostnames to values. An exact name takes precedence over "*.example.com", a longer wildcard
 * over a shorter one, and "" matches all remaining hosts.
 */
export class HostTable<T> {
  private readonly values = new Map<string, T>();
  private readonly labels: "one" | "many";

  /**
   * Creates an empty table.
   * @param labels how many labels a "*" stands for: one in an Ingress, any number in the Gateway
   *   API
   */
  constructor(labels: "one" | "many") {
    this.labels = labels;
  }

  /** Returns the value for exactly this entry. If there is none, `make` creates it. */
  at(host: string, make: () => T): T {
    const known = this.values.get(host);
    if (known !== undefined) return known;
    const created = make();
    this.values.set(host, created);
    return created;
  }

  find(host: string): T | undefined {
    const exact = host === "" ? undefined : this.values.get(host);
    if (exact !== undefined) return exact;
    // No entry is longer than a DNS name, but a Host header may have thousands of labels.
    const start = this.labels === "one" ? 0 : Math.max(0, host.length - MAX_NAME_LENGTH);
    for (let dot = host.indexOf(".", start); dot > 0; dot = host.indexOf(".", dot + 1)) {
      const value = this.values.get(`*${host.slice(dot)}`);
      if (value !== undefined) return value;
      if (this.labels === "one") break;
    }
    return this.values.get("");
  }

  entries(): IterableIterator<[string, T]> {
    return this.values.entries();
  }
}

/** Returns the hostname in a Host header, in lowercase and without the port or a trailing dot. */
export function parseHostHeader(header: string | undefined): string {
  if (!header) return "";
  const name = header.startsWith("[")
    ? header.slice(0, header.indexOf("]") + 1)
    : beforeFirst(header, ":");
  return (name.endsWith(".") ? name.slice(0, -1) : name).toLowerCase();
}

/**
 * Returns the more specific of two host names if both can mean the same host, or else undefined. ""
 * means all hosts.
 */
export function intersectHosts(a: string, b: string): string | undefined {
  if (a === b || b === "") return a;
  if (a === "") return b;
  const within = (host: string, wildcard: string) =>
    wildcard.startsWith("*.") && host.endsWith(wildcard.slice(1));
  if (within(b, a)) return b;
  return within(a, b) ? a : undefined;
}
