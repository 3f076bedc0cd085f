import { existsSync, readFileSync } from "node:fs";

/**
 * Adapts the host's resolv.conf(5) for nodes. The host's nameserver may only be reachable from the
 * host, like systemd-resolved's 127.0.0.53 and Docker's 127.0.0.11, so nodes query the relay, which
 * forwards to it.
 */
export function nodeResolvConf(relay: string, resolvConf = "/etc/resolv.conf"): string {
  const lines = existsSync(resolvConf) ? readFileSync(resolvConf, "utf8").split("\n") : [];
  return [
    `nameserver ${relay}`,
    ...lines.filter((line) => /^\s*(search|domain|options)\s/.test(line)),
    "",
  ].join("\n");
}
