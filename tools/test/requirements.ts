// What tests require on the host. Only the requirements of the selected tests are installed, so
// most workspaces can be tested without root.
import { spawnSync } from "node:child_process";
import {
  installPackages,
  isInstallDisabled,
  isRoot,
  onPath,
} from "../../cluster/cli/bin/system-packages.mjs";
import { type Log, run } from "../lib/command.ts";
import {
  allowTunAccess,
  type Commands,
  ensureDocker,
  installClusterTools,
  installCommands,
  type Stop,
} from "../lib/host.ts";

const CLUSTER_TESTS = /^tests\/(e2e|packaging)\//;

interface Requirement {
  /** The test files that have this requirement. */
  files: RegExp[];
  packages: Commands;
  /** Commands without which the tests are slower or skipped. */
  optional?: Commands;
}

const REQUIREMENTS: Record<string, Requirement> = {
  network: {
    files: [
      CLUSTER_TESTS,
      /^services\/(container-runtime|kube-proxy|kubelet)\//,
      /^cluster\/(flotillad|bootstrap|overlay|supervisor)\//,
      /^chaos\/fault-agent\//,
      /^packages\/(cri|linux)\//,
    ],
    packages: { slirp4netns: "slirp4netns", "mkfs.ext4": "e2fsprogs", fusermount3: "fuse3" },
  },
  docker: {
    files: [CLUSTER_TESTS, /^services\/container-runtime\/src\/(docker\/|hostile)/],
    packages: { dockerd: "docker.io", docker: "docker.io", "docker-compose": "docker-compose" },
  },
  // deploy/build-image.sh copies these from the host.
  imageTools: {
    files: [CLUSTER_TESTS],
    packages: { bindfs: "bindfs", git: "git", jq: "jq", less: "less", nano: "nano" },
  },
  kubectl: {
    files: [
      CLUSTER_TESTS,
      /^services\/(apiserver|etcd)\/src\/integration\//,
      /^learn\/exercise-runner\/src\/labs\//,
    ],
    packages: { unzip: "unzip" },
  },
  etcd: {
    files: [CLUSTER_TESTS, /^services\/(apiserver|etcd)\/src\/integration\//],
    packages: { etcdctl: "etcd-client", etcd: "etcd-server" },
  },
  browsers: {
    files: [
      CLUSTER_TESTS,
      /^learn\/dashboard\/src\/(page|screenshots)\.test/,
      /^learn\/playground\/src\/browser\.test/,
    ],
    packages: { chromium: "chromium" },
    optional: {
      "chromium-headless-shell": "chromium-headless-shell",
      "firefox-esr": "firefox-esr",
    },
  },
  curl: {
    files: [/^tests\/e2e\/getting-started\//],
    packages: { curl: "curl" },
  },
  baseImages: {
    files: [
      /^tests\/packaging\/image\/dockerfile\.test/,
      /^tests\/packaging\/packages\/gitlab\.test/,
      /^tests\/e2e\/databases\//,
    ],
    packages: { mmdebstrap: "mmdebstrap" },
  },
  virtualMachines: {
    files: [/^tests\/e2e\/vm\//],
    packages: {
      mmdebstrap: "mmdebstrap",
      ssh: "openssh-client",
      "qemu-system-x86_64": "qemu-system-x86",
      "qemu-system-aarch64": "qemu-system-arm",
      "qemu-aarch64-static": "qemu-user-static",
      "arch-test": "arch-test",
    },
  },
};

/** Returns the requirements of these test files, by name. */
export function listRequirements(files: string[]): Map<string, Requirement> {
  const isRequired = ({ files: patterns }: Requirement) =>
    patterns.some((pattern) => files.some((file) => pattern.test(file)));
  return new Map(Object.entries(REQUIREMENTS).filter(([, requirement]) => isRequired(requirement)));
}

/**
 * Installs only the binary. Debian's package would also start a registry on all addresses of the
 * host.
 */
async function installRegistry(log: Log): Promise<void> {
  if (onPath("docker-registry") || !isRoot || !onPath("apt-get") || isInstallDisabled()) return;

  log("unpacking docker-registry into /usr/local/bin");
  const { unpackRegistry } = await import("../../cluster/flotillad/src/registry/index.ts");
  // If some source is unreachable, the package lists that the host has may still do.
  spawnSync("apt-get", ["update", "-qq"], { stdio: "inherit" });
  await unpackRegistry("/usr/local/bin");
}

/**
 * Installs and starts what these test files require.
 * @returns a function that stops what was started, if anything was
 */
export async function prepareHost(files: string[], log: Log): Promise<Stop | undefined> {
  const required = listRequirements(files);
  if (required.size === 0) return undefined;

  const commands = Object.fromEntries(
    [...required.values()].flatMap(({ packages }) => Object.entries(packages)),
  );
  if (required.has("network")) installClusterTools(log, commands);
  else installCommands(log, commands);
  // One at a time, because apt-get installs nothing if the distribution lacks one of them.
  for (const [command, name] of [...required.values()].flatMap(({ optional = {} }) =>
    Object.entries(optional),
  )) {
    installPackages(log, { [name]: () => onPath(command) });
  }

  if (required.has("kubectl")) {
    log("installing kubectl and Helm, unless they are cached");
    run(process.execPath, ["packages/testing/src/clients.ts"]);
  }
  if (
    files.some(
      (file) => CLUSTER_TESTS.test(file) || file.startsWith("cluster/flotillad/src/registry/"),
    )
  )
    await installRegistry(log);

  if (required.has("network")) allowTunAccess(log);
  return required.has("docker") ? ensureDocker(log) : undefined;
}
