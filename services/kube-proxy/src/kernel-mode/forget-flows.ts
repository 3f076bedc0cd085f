import type { Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";
import { CommandError, run } from "@flotilla/process/command.ts";

/** What conntrack says if there are no such flows, with exit code 1. */
const NONE = /\b0 flow entries have been deleted/;

/** Makes the kernel forget which of these endpoints UDP clients of a Service have. @throws Error if the program conntrack is missing */
export async function forgetFlows({ address, port }: Rule, endpoints: readonly string[]): Promise<void> {
  const family = address.includes(":") ? "ipv6" : "ipv4";
  const service = ["--delete", "--family", family, "--proto", "udp", "--orig-dst", address, "--orig-port-dst", String(port)];
  for (const host of new Set(endpoints.map((endpoint) => splitHostPort(endpoint).host))) {
    try {
      await run(["conntrack", ...service, "--reply-src", host]);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (error.code === "ENOENT") throw new Error("the program conntrack is missing", { cause: error });
      if (!NONE.test(error.printed)) throw new Error(error.printed || error.message, { cause: error });
    }
  }
}
