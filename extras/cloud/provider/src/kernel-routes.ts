import { run } from "@flotilla/process/command.ts";

/** The routing protocol number that marks the cloud's routes. */
const PROTOCOL = "214";

/**
 * Returns the `ip` commands that turn the existing routes into the desired ones. Both map CIDRs to
 * instance addresses.
 */
export function planRoutes(
  existing: ReadonlyMap<string, string>,
  desired: ReadonlyMap<string, string>,
): string[] {
  const stale = [...existing.keys()].filter((cidr) => !desired.has(cidr));
  const changed = [...desired].filter(([cidr, via]) => existing.get(cidr) !== via);
  return [
    ...stale.map((cidr) => `route del ${cidr} proto ${PROTOCOL}`),
    ...changed.map(([cidr, via]) => `route replace ${cidr} via ${via} proto ${PROTOCOL}`),
  ];
}

/** Parses the output of `ip route show proto 214`. */
export function parseRoutes(text: string): Map<string, string> {
  const routes = new Map<string, string>();
  for (const [, cidr, via] of text.matchAll(/^(\S+) via (\S+)/gm)) {
    if (cidr && via) routes.set(cidr, via);
  }
  return routes;
}

/** Updates the routing table of this process's network namespace, which connects all instances. */
export async function applyRoutes(desired: ReadonlyMap<string, string>): Promise<void> {
  const outputs = await Promise.all(
    ["-4", "-6"].map((family) => run(["ip", family, "route", "show", "proto", PROTOCOL])),
  );
  const existing = new Map(outputs.flatMap((stdout) => [...parseRoutes(stdout)]));
  for (const command of planRoutes(existing, desired)) await run(["ip", ...command.split(" ")]);
}
