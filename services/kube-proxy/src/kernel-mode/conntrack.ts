import type { Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import { CommandError, run } from "@flotilla/process/command.ts";

/** What conntrack prints, with exit code 1, if no entry matched. */
const NO_ENTRIES = /\b0 flow entries have been deleted/;

/**
 * Deletes the UDP conntrack entries from a Service to these endpoints.
 * @throws Error if conntrack is not installed
 */
export async function clearConntrackEntries(
  { address, port }: Rule,
  endpoints: readonly string[],
): Promise<void> {
  const family = address.includes(":") ? "ipv6" : "ipv4";
  const service = [
    "--delete",
    "--family",
    family,
    "--proto",
    "udp",
    "--orig-dst",
    address,
    "--orig-port-dst",
    String(port),
  ];
  for (const host of new Set(endpoints.map((endpoint) => splitHostPort(endpoint).host))) {
    try {
      await run(["conntrack", ...service, "--reply-src", host]);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (error.code === "ENOENT") throw new Error("conntrack is not installed", { cause: error });
      if (!NO_ENTRIES.test(error.printed))
        throw new Error(error.printed || error.message, { cause: error });
    }
  }
}
