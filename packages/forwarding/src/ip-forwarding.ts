/** Names of the links of all clusters begin so. Clusters may connect to each other. */
export const LINK_PREFIX = "flt-";

export const FORWARDING = "/proc/sys/net/ipv4/ip_forward";

/**
 * How the interfaces of clusters, containers and virtual machines begin. Docker, Podman, libvirt, LXD and Incus turn forwarding on
 * themselves. If they start after a cluster, they find it on and rely on it.
 */
export const ROUTED_PREFIXES = [LINK_PREFIX, "docker", "br-", "podman", "cni", "virbr", "lxcbr", "lxdbr", "incusbr"];

export const needsForwarding = (link: string): boolean => ROUTED_PREFIXES.some((prefix) => link.startsWith(prefix));
