// What tests can require of the host, how it is detected, and how it is provided. See
// declarations.ts for how a test asks for it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fuseProblem } from "@flotilla/linux/fuse/session.ts";
import { findKubectl, hasPinnedClients, installClients } from "@flotilla/testing/clients.ts";
import { findFirefox } from "@flotilla/testing/firefox.ts";
import {
  installPackages,
  isInstallDisabled,
  isRoot,
  onPath,
  SYSTEM_PACKAGES,
} from "../../cli/bin/system-packages.mjs";
import { formatError, type Log } from "../lib/command.ts";
import { ensureDocker, isDockerReachable, lendTunToNobody, type Stop } from "../lib/host.ts";

/** A requirement with `packages` or `provide` is installable. The others describe the host. */
interface Requirement {
  /** Debian packages, each with a check whether it is installed. */
  packages?: Record<string, () => boolean>;
  /** Runs after the packages are installed. It returns how to stop what it has started. */
  provide?(log: Log): Promise<Stop | undefined>;
  /** By default, a requirement is met if all of its packages are installed. */
  isMet?(): boolean;
  /** By default, the command that installs the missing packages. */
  remedy?: string;
}

const isLinux = process.platform === "linux";
const has =
  (...commands: string[]) =>
  () =>
    commands.every(onPath);

const CLIENTS = {
  packages: { unzip: has("unzip") },
  async provide() {
    if (!isInstallDisabled()) installClients();
    return undefined;
  },
};

/** If a test lacks several, the first in this order is reported. */
const REQUIREMENTS = {
  linux: { isMet: () => isLinux, remedy: "run the tests on Linux, for example in a VM" },
  root: { isMet: () => isRoot, remedy: 'sudo env "PATH=$PATH" npm test' },
  namespaces: {
    isMet: () => spawnSync("unshare", [isRoot ? "-mn" : "-rmn", "true"]).status === 0,
    remedy: "allow user namespaces, as `./flotilla doctor` explains",
  },
  "loop-devices": { isMet: () => existsSync("/dev/loop-control"), remedy: "sudo modprobe loop" },
  fuse: {
    isMet: () => isLinux && fuseProblem() === undefined,
    remedy: "install fuse3, and run: sudo modprobe fuse",
  },
  "cluster-tools": { packages: SYSTEM_PACKAGES },
  busybox: { packages: { "busybox-static": has("busybox") } },
  "node-tools": {
    packages: {
      slirp4netns: has("slirp4netns"),
      e2fsprogs: has("mkfs.ext4"),
      fuse3: has("fusermount3"),
      strace: has("strace"),
    },
  },
  // Root runs the tests of rootless clusters as the user nobody.
  "tun-for-nobody": { provide: async (log) => void lendTunToNobody(log) },
  docker: {
    packages: { "docker.io": has("docker", "dockerd"), "docker-compose": has("docker-compose") },
    provide: ensureDocker,
    isMet: isDockerReachable,
    remedy: "install and start Docker, so that `docker version` works for this user",
  },
  // deploy/build-image.sh copies these from the host.
  "image-tools": {
    packages: {
      bindfs: has("bindfs"),
      git: has("git"),
      jq: has("jq"),
      less: has("less"),
      nano: has("nano"),
    },
  },
  // The nodes of that image only have these two if the host has them.
  sudo: { packages: { sudo: has("sudo") } },
  "compose-plugin": {
    isMet: () => spawnSync("docker", ["compose", "version"]).status === 0,
    remedy: "install Docker Compose 2 or later, so that `docker compose version` works",
  },
  registry: {
    provide: installRegistry,
    isMet: has("docker-registry"),
    remedy: "put docker-registry, from the Debian package of that name, on the PATH",
  },
  kubectl: {
    ...CLIENTS,
    isMet: () => findKubectl() !== undefined,
    remedy: "put kubectl on the PATH (https://kubernetes.io/docs/tasks/tools/)",
  },
  "pinned-clients": {
    ...CLIENTS,
    isMet: hasPinnedClients,
    remedy:
      "on amd64, install unzip; otherwise get them as .github/actions/prepare/action.yml does",
  },
  etcd: { packages: { "etcd-client": has("etcdctl"), "etcd-server": has("etcd") } },
  chromium: {
    packages: { chromium: () => existsSync("/usr/bin/chromium") },
    provide: (log) => installIfAvailable(log, "chromium-headless-shell"),
  },
  firefox: {
    provide: (log) => installIfAvailable(log, "firefox-esr"),
    isMet: () => findFirefox() !== undefined,
    remedy: "sudo apt-get install firefox-esr",
  },
  "python-client": {
    packages: {
      "python3-kubernetes": () =>
        spawnSync("/usr/bin/python3", ["-c", "import kubernetes"]).status === 0,
    },
  },
  micromamba: {
    isMet: has("micromamba"),
    remedy: "install micromamba, which fetches upstream's binaries from conda-forge",
  },
  github: {
    isMet: () =>
      spawnSync("git", ["ls-remote", "https://github.com/coredns/helm", "HEAD"], {
        timeout: 30_000,
      }).status === 0,
    remedy: "install git, and allow connections to github.com",
  },
  pasta: { packages: { passt: has("pasta") } },
  curl: { packages: { curl: has("curl") } },
  openssl: { packages: { openssl: has("openssl") } },
  mmdebstrap: { packages: { mmdebstrap: has("mmdebstrap") } },
  qemu: {
    packages: {
      "openssh-client": has("ssh"),
      "qemu-system-x86": has("qemu-system-x86_64"),
      "qemu-system-arm": has("qemu-system-aarch64"),
      "qemu-user-static": has("qemu-aarch64-static"),
      "arch-test": has("arch-test"),
    },
  },
} satisfies Record<string, Requirement>;

export type RequirementName = keyof typeof REQUIREMENTS;
export const REQUIREMENT_NAMES = Object.keys(REQUIREMENTS) as RequirementName[];

const getRequirement = (name: RequirementName): Requirement => REQUIREMENTS[name];

const listMissingPackages = ({ packages = {} }: Requirement) =>
  Object.entries(packages).flatMap(([name, isInstalled]) => (isInstalled() ? [] : [name]));

export function isInstallable(name: RequirementName): boolean {
  const { packages, provide } = getRequirement(name);
  return packages !== undefined || provide !== undefined;
}

/** Adds the remedy to a reason of the form "needs REQUIREMENT". Other reasons stay as they are. */
export function addRemedy(reason: string): string {
  const name = REQUIREMENT_NAMES.find((each) => reason.split(/,| and /)[0] === `needs ${each}`);
  if (!name) return reason;

  const requirement = getRequirement(name);
  const install = `sudo apt-get install ${listMissingPackages(requirement).join(" ")}`;
  return `${reason}. Remedy: ${requirement.remedy ?? install}`;
}

/** Installs a package on its own, because apt-get installs nothing if one name is unknown. */
async function installIfAvailable(log: Log, name: string): Promise<undefined> {
  installPackages(log, { [name]: has(name) });
}

/**
 * Installs only the binary. Debian's package would also start a registry on all addresses of the
 * host.
 */
async function installRegistry(log: Log): Promise<undefined> {
  if (onPath("docker-registry") || !isRoot || !onPath("apt-get") || isInstallDisabled()) return;

  log("unpacking docker-registry into /usr/local/bin");
  const { unpackRegistry } = await import("../../cluster/flotillad/src/registry/index.ts");
  // If some source is unreachable, the package lists that the host has may still do.
  spawnSync("apt-get", ["update", "-qq"], { stdio: "inherit" });
  await unpackRegistry("/usr/local/bin");
}

/**
 * Installs and starts what it can.
 * @returns the requirements that are still missing, and a function that stops what was started
 */
export async function prepareHost(
  wanted: RequirementName[],
  log: Log,
): Promise<{ missing: RequirementName[]; stop: Stop }> {
  const names = REQUIREMENT_NAMES.filter((name) => wanted.includes(name));
  installPackages(log, Object.assign({}, ...names.map((name) => getRequirement(name).packages)));

  const stops: (Stop | undefined)[] = [];
  for (const name of names) {
    try {
      stops.push(await getRequirement(name).provide?.(log));
    } catch (error) {
      // Whatever the cause, the tests that don't need it can still run.
      log(`could not provide ${name}: ${formatError(error)}`);
    }
  }

  const isMet = (each: Requirement) => each.isMet?.() ?? listMissingPackages(each).length === 0;
  return {
    missing: names.filter((name) => !isMet(getRequirement(name))),
    async stop() {
      for (const stop of stops) await stop?.();
    },
  };
}
