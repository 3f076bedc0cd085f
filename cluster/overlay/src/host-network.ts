import { readFileSync } from "node:fs";
import os from "node:os";
import { ipBatch } from "@flotilla/forwarding/kernel.ts";

const MTU_DEFAULT = 1500;

/** Runs commands of `ip`. If one of them fails, the others still run, and the promise rejects. */
export const runIp = (...lines: string[]): Promise<void> => ipBatch(["ip", "-force"], "", lines);

/** Returns the MTU of the network card that has this address, or the usual one. */
export function mtuOf(host: string | undefined): number {
  const [card] = Object.entries(os.networkInterfaces()).find(([, all]) => all?.some(({ address }) => address === host)) ?? [];
  return card === undefined ? MTU_DEFAULT : Number(readFileSync(`/sys/class/net/${card}/mtu`, "utf8"));
}
