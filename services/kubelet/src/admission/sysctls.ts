import { type Pod, usesHostNetwork } from "../pods/pod.ts";

/** Sysctls that can't affect other pods (upstream's safe set). */
const SAFE = new Set([
  "kernel.shm_rmid_forced",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_local_reserved_ports",
  "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_rmem",
  "net.ipv4.tcp_syncookies",
  "net.ipv4.tcp_wmem",
]);

/** Namespaced sysctls, by kernel namespace. */
const NAMESPACED = { ipc: /^(kernel\.shm|kernel\.msg|kernel\.sem$|fs\.mqueue\.)/, net: /^net\./ };

/**
 * Returns why the node rejects a sysctl of the pod, or undefined if it allows all of them.
 * @param unsafe the patterns of --allowed-unsafe-sysctls
 */
export function forbiddenSysctl(pod: Pod, unsafe: readonly string[]): string | undefined {
  for (const { name } of pod.spec?.securityContext?.sysctls ?? []) {
    const setting = name.replaceAll("/", ".");
    const quoted = JSON.stringify(name);
    const allowed =
      SAFE.has(setting) ||
      unsafe.some((p) => (p.endsWith("*") ? setting.startsWith(p.slice(0, -1)) : setting === p));
    if (!allowed) return `${quoted} not allowlisted`;
    if (NAMESPACED.ipc.test(setting) && pod.spec?.hostIPC) {
      return `${quoted} not allowed with host ipc enabled`;
    }
    if (NAMESPACED.net.test(setting) && usesHostNetwork(pod)) {
      return `${quoted} not allowed with host net enabled`;
    }
  }
  return undefined;
}
