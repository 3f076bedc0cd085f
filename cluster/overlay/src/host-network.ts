import { readFileSync } from "node:fs";
import os from "node:os";
import { ipBatch } from "@flotilla/forwarding/kernel.ts";

const MTU_DEFAULT = 1500;

/** Runs a batch of `ip` commands. If one fails, the others still run and the promise rejects. */
export const runIp = (...lines: string[]): Promise<void> => ipBatch(["ip", "-force"], "", lines);

/** Returns the MTU of the interface with this address, or 1500 if there is none. */
export function readMtu(host: string | undefined): number {
  const [device] =
    Object.entries(os.networkInterfaces()).find(([, all]) =>
      all?.some(({ address, internal }) => address === host && !internal),
    ) ?? [];
  return device === undefined
    ? MTU_DEFAULT
    : Number(readFileSync(`/sys/class/net/${device}/mtu`, "utf8"));
}
