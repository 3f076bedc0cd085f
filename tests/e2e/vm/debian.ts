// Builds the two Debian systems of this suite with mmdebstrap, and caches them: the virtual
// machine's disk, and the base of Flotilla's image.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { ok, ROOT } from "../../support/run.ts";

/** An architecture's names in Debian, in Node.js and in QEMU. */
export const ARCHITECTURES = {
  amd64: { debian: "amd64", node: "x64", qemu: "x86_64" },
  arm64: { debian: "arm64", node: "arm64", qemu: "aarch64" },
} as const;
export type Architecture = (typeof ARCHITECTURES)[keyof typeof ARCHITECTURES];

/** An ordinary user, who isn't in the group "docker". */
export const USER = "student";

const CACHE_DIR = join(
  process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"),
  "flotilla",
  "vm",
);
const BUILD_TIMEOUT_MS = 3_600_000;

const PACKAGES = [
  ...[
    "systemd-sysv",
    "udev",
    "kmod",
    "dbus",
    "dbus-user-session",
    "libpam-systemd",
    "openssh-server",
    "apparmor",
    "procps",
    "curl",
    "libatomic1", // for Node.js
  ],
  ...["docker.io", "docker-cli", "docker-compose", "iptables"],
  ...[
    "crun",
    "catatonit",
    "nftables",
    "iproute2",
    "e2fsprogs",
    "slirp4netns",
    "uidmap",
    "busybox-static",
  ],
];

/** An initramfs with all modules would take minutes to build for another architecture. */
const BEFORE_INSTALLING = `
mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"
echo MODULES=list > "$1/etc/initramfs-tools/conf.d/vm"
printf 'virtio_pci\\nvirtio_blk\\next4\\n' > "$1/usr/share/initramfs-tools/modules.d/vm"`;

/** The VM has swap, as a laptop does. Docker starts with the first connection to its socket. */
const AFTER_INSTALLING = `
ssh-keygen -q -t ed25519 -N '' -f key
chroot "$1" useradd --create-home --shell /bin/bash ${USER}
for home in root home/${USER}; do install -D -m 644 key.pub "$1/$home/.ssh/authorized_keys"; done
echo laptop > "$1/etc/hostname"
echo '127.0.0.1 localhost laptop' > "$1/etc/hosts"
echo 'nameserver 10.0.2.3' > "$1/etc/resolv.conf"
printf '/dev/vda / ext4 defaults 0 0\\n/dev/vdb none swap x-systemd.makefs 0 0\\n' > "$1/etc/fstab"
printf '[Match]\\nName=en*\\n[Network]\\nAddress=10.0.2.15/24\\nGateway=10.0.2.2\\n' > "$1/etc/systemd/network/qemu.network"
chroot "$1" systemctl enable systemd-networkd.service
chroot "$1" systemctl disable systemd-networkd-wait-online.service docker.service containerd.service apt-daily.timer apt-daily-upgrade.timer
cp "$1"/boot/vmlinuz-* kernel
cp "$1"/boot/initrd.img-* initrd`;

/**
 * Resolves to a directory with Debian 13: the files "disk", "kernel" and "initrd", and "key" for
 * ssh.
 */
export function debianDisk(architecture: Architecture): Promise<string> {
  const options = [
    `--include=linux-image-${architecture.debian},${PACKAGES}`,
    `--setup-hook=set -e${BEFORE_INSTALLING}`,
    `--customize-hook=set -e${AFTER_INSTALLING}`,
  ];
  return cached(`disk-${architecture.debian}`, options, async (dir) => {
    await mmdebstrap(architecture, ["--variant=apt", ...options, "trixie", "root"], dir);
    await ok("mkfs.ext4", ["-q", "-d", "root", "disk", "20G"], { cwd: dir });
    await ok("rm", ["-r", "--one-file-system", "root"], { cwd: dir });
  });
}

/**
 * Resolves to a tar file with the base image of deploy/Dockerfile and the packages that it
 * installs.
 */
export async function imageBase(architecture: Architecture): Promise<string> {
  const dockerfile = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8");
  const suite = /^ARG BASE_IMAGE=debian:(\w+)/m.exec(dockerfile)?.[1];
  const packages = /--no-install-recommends \\\n([^&]*)&&/.exec(dockerfile)?.[1];
  if (!suite || !packages) {
    throw new Error("the base image and its packages weren't found in deploy/Dockerfile");
  }
  const args = [
    "--variant=minbase",
    `--include=${packages.replaceAll(/[\\\s]+/g, " ").trim()}`,
    `--customize-hook=mkdir "$1/opt/busybox" && chroot "$1" busybox --install -s /opt/busybox`,
    suite,
    "base.tar",
  ];
  return join(
    await cached(`image-${architecture.debian}`, args, (dir) =>
      mmdebstrap(architecture, args, dir),
    ),
    "base.tar",
  );
}

/**
 * Resolves to a directory in the cache. `build` fills it, unless that has been done with the same
 * inputs.
 */
async function cached(
  name: string,
  inputs: readonly string[],
  build: (dir: string) => Promise<void>,
): Promise<string> {
  const dir = join(
    CACHE_DIR,
    `${name}-${createHash("sha256").update(inputs.join("\0")).digest("hex").slice(0, 12)}`,
  );
  if (existsSync(dir)) return dir;
  const staging = `${dir}.partial`;
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { recursive: true });
  await build(staging);
  renameSync(staging, dir);
  return dir;
}

/**
 * Runs a command while the kernel can execute binaries of the architecture $0. With systemd,
 * installing QEMU has arranged that.
 */
const WITH_EMULATION = `
formats=/proc/sys/fs/binfmt_misc
[ -e $formats/register ] || mount -t binfmt_misc binfmt_misc $formats
if [ ! -e $formats/qemu-$0 ]; then
  cat /usr/lib/binfmt.d/qemu-$0.conf > $formats/register
  trap 'echo -1 > $formats/qemu-$0' EXIT
fi
"$@"`;

async function mmdebstrap(
  architecture: Architecture,
  args: readonly string[],
  cwd: string,
): Promise<void> {
  const emulation =
    architecture.node === process.arch ? [] : ["sh", "-ec", WITH_EMULATION, architecture.qemu];
  const options = [
    `--architectures=${architecture.debian}`,
    '--aptopt=Acquire::Check-Valid-Until "false"', // a mirror may be some days behind
    ...["doc", "info", "locale", "man"].map(
      (name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`,
    ),
  ];
  // In a mount namespace of its own, an interrupted build leaves no mounts.
  await ok("unshare", ["--mount", ...emulation, "mmdebstrap", ...options, ...args], {
    cwd,
    timeoutMs: BUILD_TIMEOUT_MS,
  });
}
