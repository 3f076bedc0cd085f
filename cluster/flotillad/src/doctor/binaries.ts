/** The Debian package of each binary that a check looks for. */
const PACKAGES = {
  ip: "iproute2",
  nsenter: "util-linux",
  unshare: "util-linux",
  nft: "nftables",
  iptables: "iptables",
  newuidmap: "uidmap",
  slirp4netns: "slirp4netns",
  pasta: "passt",
  containerd: "containerd",
  "containerd-shim-runc-v2": "containerd",
  ctr: "containerd",
  dockerd: "docker.io",
  crun: "crun",
  catatonit: "catatonit",
  runc: "runc",
} as const;

export type Binary = keyof typeof PACKAGES;

interface PackageManager {
  install: string;
  /** The packages whose names differ from Debian's. */
  renamed: Record<string, string>;
}

const APT: PackageManager = { install: "apt-get install -y", renamed: {} };

/** The package managers, by the name of their binary. */
const PACKAGE_MANAGERS: Record<string, PackageManager> = {
  "apt-get": APT,
  dnf: {
    install: "dnf install -y",
    renamed: { iproute2: "iproute", iptables: "iptables-nft", uidmap: "shadow-utils" },
  },
  zypper: { install: "zypper install -y", renamed: { uidmap: "shadow" } },
  pacman: { install: "pacman -S --needed", renamed: { uidmap: "shadow" } },
};

export const KNOWN_BINARIES = [...Object.keys(PACKAGES), ...Object.keys(PACKAGE_MANAGERS)];

/**
 * Returns the command that installs these binaries with the host's package manager, or with apt-get
 * if it is unknown.
 */
export function installCommand(installed: ReadonlySet<string>, missing: readonly Binary[]): string {
  const { install, renamed } =
    Object.entries(PACKAGE_MANAGERS).find(([name]) => installed.has(name))?.[1] ?? APT;
  const packages = new Set(missing.map((binary) => renamed[PACKAGES[binary]] ?? PACKAGES[binary]));
  return `sudo ${install} ${[...packages].join(" ")}`;
}
