import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote, unlessErrorCode } from "@flotilla/base";
import { addImage, normalizeImage } from "@flotilla/cri/images.ts";
import { replaceFile } from "@flotilla/process";
import {
  type Binary,
  DISTRIBUTED_COMPONENTS,
  type DistributionSpec,
  findInRelease,
  getDistribution,
} from "../distribution.ts";
import { componentEnv, getBundlePath, type Install, nodeCommand, VERSION_TAG } from "../install.ts";
import { FLOTILLA_PATHS, locateOnNode } from "../node-paths.ts";
import { formatOfficialImage } from "../releases.ts";
import type { ClusterSpec } from "../spec.ts";
import { CONTROL_PLANE_COMPONENTS } from "./control-plane.ts";
import { bundleScript, etcdctlScript } from "./tool-scripts.ts";

const UPSTREAM_PREFIX = "flotilla/upstream-";

const formatImage = (component: string, binary?: Binary): string =>
  binary
    ? `${UPSTREAM_PREFIX}${component}:v${binary.version}`
    : `flotilla/${component}:${VERSION_TAG}`;

/** Returns whether an image runs a binary of one of the cluster's releases. */
export const isUpstreamImage = (name = ""): boolean => name.startsWith(UPSTREAM_PREFIX);

/**
 * Returns the name of a component's image.
 * @param node matters during an upgrade
 */
export const componentImage = (component: string, spec: DistributionSpec, node?: string): string =>
  formatImage(component, getDistribution(spec).findBinary(component, node));

/**
 * The components that run as pods in every cluster, including on nodes joined with upstream
 * kubeadm.
 */
export const ADDON_COMPONENTS = ["kube-proxy", "kube-dns", "ingress", "overlay"];
const CONTROL_PLANE = ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];
const CLOUD = ["cloud-controller-manager", "cloud-disk", "cluster-autoscaler"];
const STANDALONE = ["addon-controllers", "network-policy", "resource-metrics"];
const COMPONENTS = [...CONTROL_PLANE, ...ADDON_COMPONENTS, ...CLOUD, "federation", "workload"];

export const isComponentImage = (name: string): boolean =>
  COMPONENTS.some((component) => componentImage(component, {}) === normalizeImage(name));

/**
 * Registers a process runtime image for each component. Its root is the node's own file system, and
 * its entrypoint is the component's binary.
 * @param install as the nodes see it
 */
export async function registerComponentImages(
  dir: string,
  install: Install,
  spec: ClusterSpec,
): Promise<void> {
  const commands = spec.multiHost ? getCommandsDir(dir) : FLOTILLA_PATHS.commands;
  writeCommands(getCommandsDir(dir), commands, install);
  const { capabilities, releases } = getDistribution(spec);
  const own = capabilities.builtInAddons ? COMPONENTS : [...COMPONENTS, ...STANDALONE];
  const programs = [
    ...own.map((component) => ({ component, binary: undefined })),
    ...releases.flatMap((release) =>
      DISTRIBUTED_COMPONENTS.map((component) => ({
        component,
        binary: findInRelease(release, component),
      })),
    ),
  ];
  // Upstream's kubeadm asks for the official names.
  const getName = (component: string, binary?: Binary) =>
    binary && !capabilities.ownManifests
      ? formatOfficialImage(component, binary.version)
      : formatImage(component, binary);
  // Two releases may have the same etcd.
  const images = new Map(programs.map((each) => [getName(each.component, each.binary), each]));

  await Promise.all(
    [...images].map(([name, { component, binary }]) => {
      const env = componentEnv(install, component, spec);
      const program = binary && locateOnNode(binary.path);
      env["PATH"] = [
        program ? dirname(program) : commands,
        dirname(install.node),
        install.path,
      ].join(":");
      return addImage(dir, {
        name,
        rootfs: "/",
        entrypoint: program ? [program] : nodeCommand(install, component),
        env: Object.entries(env).map(([key, value]) => `${key}=${value}`),
        // Anyone who can start a container on the node's root file system can read the cluster's
        // keys.
        namespaces: ["kube-system"],
      });
    }),
  );
}

/**
 * Returns the directory with the commands of the components' images.
 * @param imageDir the directory of the registered images
 */
export const getCommandsDir = (imageDir: string): string => join(dirname(imageDir), "tools");

/**
 * Writes the commands that upstream's images have in their PATH, such as kube-apiserver and
 * etcdctl.
 * @param onNode the path at which nodes have `dir`
 */
function writeCommands(dir: string, onNode: string, install: Install): void {
  const write = (name: string, script: string) => {
    if (unlessErrorCode(["ENOENT"], () => readFileSync(join(dir, name), "utf8")) !== script) {
      replaceFile(join(dir, name), script, 0o755);
    }
  };
  mkdirSync(join(dir, "names"), { recursive: true });

  for (const component of [...CONTROL_PLANE_COMPONENTS, "kube-proxy", "workload"]) {
    // Node.js is started by this name, so that `ps` shows it.
    unlessErrorCode(["EEXIST"], () => symlinkSync(install.node, join(dir, "names", component)));
    const argv = nodeCommand({ ...install, node: join(onNode, "names", component) }, component);
    write(component, `#!/bin/sh\nexec ${argv.map(shellQuote).join(" ")} "$@"\n`);
  }
  write("etcdutl", bundleScript(install, "etcdutl"));
  write("etcdctl", etcdctlScript(install, { restoresOwnFormat: true }));
}

export const bundlesNeeded = (): string[] => [
  ...[...COMPONENTS, ...STANDALONE].map(getBundlePath),
  "node-agent",
  "kubelet",
  "container-runtime",
  "relay",
  "cloud",
  "etcdctl",
  "etcdutl",
  "node-tools",
  "snapshot-archive",
  "crictl",
  "kubeadm",
];
