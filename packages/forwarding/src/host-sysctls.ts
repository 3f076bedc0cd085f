// Records the sysctls that Flotilla is about to change on a host, and restores them.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { allCaptures, unlessErrorCode } from "@flotilla/base";
import { needsForwarding } from "./ip-forwarding.ts";

const SYSCTLS = "/proc/sys/net";

/** A sysctl that Flotilla changes, directly or as a side effect. */
export interface SysctlChange {
  /** The path below /proc/sys/net. */
  name: string;
  /** The value that it gets. Without one, a component maintains it, so any value counts as ours. */
  value?: string;
  /** The value to restore if the sysctl only appears later, with its module or interface. */
  initial?: string;
}

export interface SysctlRecord {
  /** The changes in the order in which they are undone, each with the value from before. */
  changes: (SysctlChange & { before: string })[];
  /** The network interfaces that existed. They didn't depend on any of the changes. */
  links: string[];
}

export const linkNames = (): string[] =>
  allCaptures(/^ *([^\s:]+):/gm, readFileSync("/proc/net/dev", "utf8"), 1).map(([name]) => name);

const read = (name: string): string | undefined =>
  unlessErrorCode(["ENOENT"], () => readFileSync(`${SYSCTLS}/${name}`, "utf8").trim());

/**
 * Returns what enabling IP forwarding would change, or nothing if it is enabled. The kernel copies
 * the setting to every interface. For IPv4 it also sets accept_redirects to the opposite, so
 * turning forwarding on and off makes a hardened host accept ICMP redirects.
 */
export function listForwardingChanges(family: "ipv4" | "ipv6"): SysctlChange[] {
  const main = `${family}/conf/all/forwarding`;
  if (read(main) !== "0") return [];

  const links = readdirSync(`${SYSCTLS}/${family}/conf`).filter((link) => link !== "all");
  return [
    { name: main, value: "1" },
    ...links.map((link) => ({ name: `${family}/conf/${link}/forwarding`, value: "1" })),
    ...(family === "ipv4" ? [{ name: "ipv4/conf/all/accept_redirects", value: "0" }] : []),
  ];
}

/** Reads the current values. The caller must save the result before it changes any of them. */
export function recordSysctls(changes: readonly SysctlChange[]): SysctlRecord {
  const record: SysctlRecord = { changes: [], links: linkNames() };
  for (const change of changes) {
    const before = read(change.name) ?? change.initial;
    if (before !== undefined) record.changes.push({ ...change, before });
  }
  return record;
}

/**
 * Returns the interfaces of clusters, containers and virtual machines that have appeared since the
 * record. Their software has found forwarding enabled, and relies on it.
 */
export const findDependentLinks = ({ links }: SysctlRecord): string[] =>
  linkNames().filter((link) => needsForwarding(link) && !links.includes(link));

export const describeKeptForwarding = (dependents: readonly string[]): string =>
  `IP forwarding stays enabled, because these new network interfaces may need it: ${dependents.join(", ")}. To disable it, run: sysctl -w net.ipv4.ip_forward=0`;

/** Restores the recorded values. A value that somebody else has changed since then stays. */
export function restoreSysctls(changes: SysctlRecord["changes"]): void {
  // All values are read first, because writing one may overwrite those after it.
  const desired = changes.map(({ name, value, before }) => {
    const current = read(name);
    return { name, value: value === undefined || current === value ? before : current };
  });

  for (const { name, value } of desired) {
    const current = read(name);
    if (value === undefined || current === undefined || current === value) continue;
    unlessErrorCode(["ENOENT"], () => writeFileSync(`${SYSCTLS}/${name}`, value));
  }
}
