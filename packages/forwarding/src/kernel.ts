import { writeFileSync } from "node:fs";
import { familyOf, hasErrorCode } from "@flotilla/base";
import { capture, run } from "@flotilla/process/command.ts";

/**
 * With "1" in this file, programs can use IPv6 addresses that are only local by a route, as those of services are. For IPv4, the
 * kernel always allows that.
 */
export const IPV6_BINDING = "/proc/sys/net/ipv6/ip_nonlocal_bind";

/** Runs commands of `ip` in this process's network namespace, for the IP family of `address`, which may also be a range. */
export const ip = (address: string, ...lines: string[]): Promise<void> => ipBatch(["ip"], address, lines);

/** Does the same with another command line for `ip`, such as one that enters a namespace first. */
export async function ipBatch(command: readonly string[], address: string, lines: readonly string[]): Promise<void> {
  await run([...command, familyOf(address) === "IPv6" ? "-6" : "-4", "-batch", "-"], { stdin: `${lines.join("\n")}\n` });
}

/** Makes all addresses of a range local to this machine. */
export async function makeLocal(range: string): Promise<void> {
  await ip(range, `route replace local ${range} dev lo`);
  if (familyOf(range) === "IPv6") writeFileSync(IPV6_BINDING, "1");
}

/** Runs nft with these commands, which it applies in one step. Rejects with its error message. */
export async function runNft(script: string): Promise<void> {
  const { code, stderr } = await capture(["nft", "-f", "-"], { stdin: script }).catch((error) => {
    throw hasErrorCode(error, "ENOENT") ? new Error("the program nft (nftables) is missing", { cause: error }) : error;
  });
  if (code !== 0) throw new Error(`nft: ${stderr.toString().trim().split("\n")[0]}`);
}
