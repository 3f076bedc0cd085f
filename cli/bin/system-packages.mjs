// @ts-check
// The host's tools that cluster networking and containers require. This file runs before anything
// is installed, so it must not import any packages.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

export const isRoot = process.getuid?.() === 0;

/**
 * Also searches the sbin directories, which Debian doesn't put on every user's PATH.
 * @param {string} program
 */
export const onPath = (program) =>
  `${process.env.PATH ?? ""}:/usr/sbin:/sbin`
    .split(":")
    .some((directory) => directory !== "" && existsSync(join(directory, program)));

/** Debian packages, each with a check whether it is installed. */
export const SYSTEM_PACKAGES = {
  iproute2: () => onPath("ip"),
  "util-linux": () => onPath("nsenter") && onPath("unshare"),
  crun: () => onPath("crun"),
  catatonit: () => onPath("catatonit"),
  iptables: () => onPath("iptables"),
  nftables: () => onPath("nft"),
  "containernetworking-plugins": () =>
    existsSync("/usr/lib/cni/bridge") || existsSync("/opt/cni/bin/bridge"),
};

/**
 * Whether the user has disabled package installation, with a flag in `args` or an environment
 * variable.
 */
export const isInstallDisabled = (args = process.argv) =>
  args.includes("--no-install") ||
  !["", "0", "false"].includes(process.env.FLOTILLA_NO_INSTALL ?? "");

/**
 * Installs what is missing. Without root or apt-get it can't, and with --no-install it doesn't.
 * @param {(line: string) => void} log prints a line for the user
 * @param {Record<string, () => boolean>} more additional packages, each with its check
 * @returns the command that installs the missing packages by hand, if they are still missing
 */
export function installSystemPackages(log, more = {}) {
  return installPackages(log, { ...SYSTEM_PACKAGES, ...more });
}

/**
 * Like `installSystemPackages`, but only for these packages.
 * @param {(line: string) => void} log
 * @param {Record<string, () => boolean>} packages
 */
export function installPackages(log, packages) {
  const missing = Object.entries(packages).flatMap(([name, isInstalled]) =>
    isInstalled() ? [] : [name],
  );
  if (missing.length === 0) return undefined;
  const command = `apt-get install -y --no-install-recommends ${missing.join(" ")}`;
  if (!isRoot || !onPath("apt-get")) return `sudo ${command}`;
  if (isInstallDisabled()) return command;
  log(
    `Installing ${missing.join(", ")} on this host with apt-get (--no-install or FLOTILLA_NO_INSTALL=1 prevents this)`,
  );
  /** @type {import("node:child_process").SpawnSyncOptions} */
  const quiet = {
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" },
  };
  spawnSync("apt-get", ["update", "-qq"], quiet);
  const { status } = spawnSync(
    "apt-get",
    ["install", "-y", "-qq", "--no-install-recommends", ...missing],
    quiet,
  );
  return status === 0 ? undefined : command;
}
