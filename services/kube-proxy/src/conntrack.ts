import { readFileSync, writeFileSync } from "node:fs";
import type { Logger } from "@flotilla/base";

const SYSCTL_DIR = "/proc/sys/net/netfilter";

export interface ConntrackTimeouts {
  establishedMs: number;
  closeWaitMs: number;
}

/**
 * Sets conntrack's TCP idle timeouts. The kernel's default for CLOSE_WAIT is a minute, after which
 * a client that is still reading loses its NAT entry. A value of 0 keeps the kernel's setting, as
 * does a node whose sysctls are read-only.
 */
export function setConntrackTimeouts(
  { establishedMs, closeWaitMs }: ConntrackTimeouts,
  log: Logger,
): void {
  for (const [name, timeoutMs] of [
    ["nf_conntrack_tcp_timeout_established", establishedMs],
    ["nf_conntrack_tcp_timeout_close_wait", closeWaitMs],
  ] as const) {
    const path = `${SYSCTL_DIR}/${name}`;
    const desired = String(Math.round(timeoutMs / 1000));
    try {
      if (timeoutMs > 0 && readFileSync(path, "utf8").trim() !== desired) {
        writeFileSync(path, desired);
      }
    } catch (error) {
      log.debug("could not set conntrack timeout", {
        setting: name,
        error: (error as Error).message,
      });
    }
  }
}
