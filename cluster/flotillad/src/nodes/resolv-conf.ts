import { existsSync, readFileSync } from "node:fs";

/**
 * The host's resolv.conf(5) for use in machines. The host's name server may only answer the host itself, as 127.0.0.53 of
 * systemd-resolved and 127.0.0.11 of Docker do, so machines ask the relay, which passes the question on to it.
 */
export function machineResolvConf(relay: string, resolvConf = "/etc/resolv.conf"): string {
  const lines = existsSync(resolvConf) ? readFileSync(resolvConf, "utf8").split("\n") : [];
  return [`nameserver ${relay}`, ...lines.filter((line) => /^\s*(search|domain|options)\s/.test(line)), ""].join("\n");
}
