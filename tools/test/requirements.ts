// What tests need on the host. Only the needs of the selected tests are installed, so most workspaces can be tested without root.
import { installPackages, onPath } from "../cluster/cli/bin/system-packages.mjs";
import { ensureDocker, installCommands, NODE, openTun, run, systemPackages } from "./prepare.mjs";

const CLUSTER_TESTS = /^tests\/(e2e|packaging)\//;

/**
 * Each need has the patterns of the test files that have it, and may have:
 * - `packages`: commands, each with the Debian package that provides it
 * - `optional`: the same for commands without which the tests are slower or skipped
 */
const NEEDS = {
  network: {
    files: [
      CLUSTER_TESTS,
      /^services\/(container-runtime|kube-proxy|kubelet)\//,
      /^cluster\/(flotillad|bootstrap|overlay|supervisor)\//,
      /^chaos\/fault-agent\//,
      /^packages\/cri\//,
    ],
    packages: { slirp4netns: "slirp4netns" },
  },
  docker: {
    files: [CLUSTER_TESTS, /^services\/container-runtime\/src\/(docker\/|hostile)/],
    packages: { dockerd: "docker.io", docker: "docker.io", "docker-compose": "docker-compose" },
  },
  kubectl: {
    files: [CLUSTER_TESTS, /^services\/(apiserver|etcd)\/src\/integration\//, /^learn\/lab-runner\//],
    packages: { unzip: "unzip" },
  },
  etcd: {
    files: [CLUSTER_TESTS, /^services\/(apiserver|etcd)\/src\/integration\//],
    packages: { etcdctl: "etcd-client", etcd: "etcd-server" },
  },
  browsers: {
    files: [CLUSTER_TESTS, /^learn\/dashboard\/src\/(page|pictures)\.test/, /^learn\/playground\/src\/site\.test/],
    packages: { chromium: "chromium" },
    optional: { "chromium-headless-shell": "chromium-headless-shell", "firefox-esr": "firefox-esr" },
  },
  baseImages: {
    files: [/^tests\/packaging\/image\/dockerfile\.test/, /^tests\/packaging\/packages\/gitlab\.test/],
    packages: { mmdebstrap: "mmdebstrap" },
  },
};

/** Returns the names of what these test files need. */
export function needsOf(files) {
  return Object.keys(NEEDS).filter((name) => NEEDS[name].files.some((pattern) => files.some((file) => pattern.test(file))));
}

/**
 * Installs and starts what these test files need.
 * @returns a function that stops what was started, if anything was
 */
export async function prepareHost(files, say) {
  const names = needsOf(files);
  if (names.length === 0) return undefined;
  const needs = names.map((name) => NEEDS[name]);
  const commands = Object.assign({}, ...needs.map(({ packages }) => packages));
  if (names.includes("network")) systemPackages(say, commands);
  else installCommands(say, commands);
  // One at a time, because apt-get installs nothing if the distribution lacks one of them.
  for (const [command, name] of needs.flatMap(({ optional = {} }) => Object.entries(optional))) {
    installPackages(say, { [name]: () => onPath(command) });
  }
  if (names.includes("kubectl")) {
    say("installing kubectl and Helm, unless they are cached");
    run(NODE, ["packages/testing/src/clients.ts"]);
  }
  if (names.includes("network")) openTun(say);
  return names.includes("docker") ? ensureDocker(say) : undefined;
}
