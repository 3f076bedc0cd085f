import { run } from "@flotilla/process/command.ts";

/** The protocol number of the cloud's routes, which tells them apart from others. */
const PROTOCOL = "214";

/** Returns the commands for `ip -batch` that turn the existing routes into the wanted ones. Both are addresses of instances by range. */
export function planRoutes(existing: ReadonlyMap<string, string>, wanted: ReadonlyMap<string, string>): string[] {
  const gone = [...existing.keys()].filter((range) => !wanted.has(range));
  const changed = [...wanted].filter(([range, via]) => existing.get(range) !== via);
  return [
    ...gone.map((range) => `route del ${range} proto ${PROTOCOL}`),
    ...changed.map(([range, via]) => `route replace ${range} via ${via} proto ${PROTOCOL}`),
  ];
}

/** Parses the output of `ip route show proto 214`. */
export const parseRoutes = (text: string): Map<string, string> =>
  new Map([...text.matchAll(/^(\S+) via (\S+)/gm)].map(([, range, via]) => [range!, via!]));

/** Changes the routing table of this process's network, which connects all instances. */
export async function applyRoutes(wanted: ReadonlyMap<string, string>): Promise<void> {
  const shown = await Promise.all(["-4", "-6"].map((family) => run(["ip", family, "route", "show", "proto", PROTOCOL])));
  const existing = new Map(shown.flatMap((stdout) => [...parseRoutes(stdout)]));
  for (const command of planRoutes(existing, wanted)) await run(["ip", ...command.split(" ")]);
}
