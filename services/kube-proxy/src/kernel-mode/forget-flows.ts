import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Rule } from "@flotilla/forwarding";
import { splitHostPort } from "@flotilla/forwarding/dial.ts";

/** What conntrack says if there are no such flows, with exit code 1. */
const NONE = /\b0 flow entries have been deleted/;

/** Makes the kernel forget which of these endpoints UDP clients of a Service have. @throws Error if the program conntrack is missing */
export async function forgetFlows({ address, port }: Rule, endpoints: readonly string[]): Promise<void> {
  const family = address.includes(":") ? "ipv6" : "ipv4";
  const service = ["--delete", "--family", family, "--proto", "udp", "--orig-dst", address, "--orig-port-dst", String(port)];
  for (const host of new Set(endpoints.map((endpoint) => splitHostPort(endpoint).host))) {
    try {
      await promisify(execFile)("conntrack", [...service, "--reply-src", host]);
    } catch (error) {
      const { code, stderr = "", message } = error as Error & { code: unknown; stderr?: string };
      if (code === "ENOENT") throw new Error("the program conntrack is missing", { cause: error });
      if (!NONE.test(stderr)) throw new Error(stderr.trim() || message, { cause: error });
    }
  }
}
