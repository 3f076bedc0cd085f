import { writeFileSync } from "node:fs";
import { getIpFamily, hasErrorCode } from "@flotilla/base";
import { capture, run } from "@flotilla/process/command.ts";

/**
 * This sysctl lets processes bind IPv6 addresses that are local only through a route, such as
 * Service IPs. The kernel always allows that for IPv4.
 */
export const IPV6_BINDING = "/proc/sys/net/ipv6/ip_nonlocal_bind";

/**
 * Runs `ip` commands in this process's network namespace, for the IP family of `address` (an IP or
 * CIDR).
 */
export const ip = (address: string, ...lines: string[]): Promise<void> =>
  ipBatch(["ip"], address, lines);

/** Works like `ip`, but with a custom command line, such as one that enters a namespace first. */
export async function ipBatch(
  command: readonly string[],
  address: string,
  lines: readonly string[],
): Promise<void> {
  await run([...command, getIpFamily(address) === "IPv6" ? "-6" : "-4", "-batch", "-"], {
    stdin: `${lines.join("\n")}\n`,
  });
}

/** Adds a local route for a CIDR, so that all of its addresses can be bound. */
export async function makeLocal(range: string): Promise<void> {
  await ip(range, `route replace local ${range} dev lo`);
  if (getIpFamily(range) === "IPv6") writeFileSync(IPV6_BINDING, "1");
}

/** Applies an nft script atomically. Rejects with nft's error message. */
export async function runNft(script: string): Promise<void> {
  const { code, stderr } = await capture(["nft", "-f", "-"], { stdin: script }).catch((error) => {
    throw hasErrorCode(error, "ENOENT")
      ? new Error("nft (nftables) is not installed", { cause: error })
      : error;
  });
  if (code !== 0) throw new Error(`nft: ${stderr.toString().trim().split("\n")[0]}`);
}
