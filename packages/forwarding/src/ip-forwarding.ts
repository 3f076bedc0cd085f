/** Name prefix of the network interfaces of all clusters. Clusters may connect to each other. */
export const LINK_PREFIX = "flt-";

export const FORWARDING = "/proc/sys/net/ipv4/ip_forward";

/**
 * Interface name prefixes of clusters, container runtimes and hypervisors. Docker, Podman, libvirt,
 * LXD and Incus enable IP forwarding themselves. If they start after a cluster, they find it
 * enabled and rely on it.
 */
export const ROUTED_PREFIXES = [
  LINK_PREFIX,
  "docker",
  "br-",
  "podman",
  "cni",
  "virbr",
  "lxcbr",
  "lxdbr",
  "incusbr",
];

export const needsForwarding = (link: string): boolean =>
  ROUTED_PREFIXES.some((prefix) => link.startsWith(prefix));
