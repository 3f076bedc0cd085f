import { readFileSync, writeFileSync } from "node:fs";
import type { Logger } from "@flotilla/base";

const SYSCTL_DIR = "/proc/sys/net/netfilter";

export interface ConntrackTimeouts {
  established_ms: number;
  closeWait_ms: number;
}

/**
 * Sets conntrack's TCP idle timeouts. The kernel's default for CLOSE_WAIT is a minute, after which a client that is still reading loses its
 * NAT entry. A value of 0 keeps the kernel's setting, as does a node whose sysctls are read-only.
 */
export function setConntrackTimeouts({ established_ms, closeWait_ms }: ConntrackTimeouts, log: Logger): void {
  for (const [name, timeout_ms] of [
    ["nf_conntrack_tcp_timeout_established", established_ms],
    ["nf_conntrack_tcp_timeout_close_wait", closeWait_ms],
  ] as const) {
    const path = `${SYSCTL_DIR}/${name}`;
    const desired = String(Math.round(timeout_ms / 1000));
    try {
      if (timeout_ms > 0 && readFileSync(path, "utf8").trim() !== desired) writeFileSync(path, desired);
    } catch (error) {
      log.debug("could not set conntrack timeout", { setting: name, error: (error as Error).message });
    }
  }
}
