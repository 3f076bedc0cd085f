import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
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
import { KUBERNETES_DIRECTORIES } from "../node-paths.ts";
import type { ClusterSpec } from "../spec.ts";
import { CONTROL_PLANE_COMPONENTS } from "./control-plane.ts";
import { bundleScript, etcdctlScript } from "./tool-scripts.ts";

const UPSTREAM_PREFIX = "flotilla/upstream-";

const formatImage = (component: string, binary?: Binary): string =>
  binary
    ? `${UPSTREAM_PREFIX}${component}:v${binary.version}`
    : `flotilla/${component}:${VERSION_TAG}`;

/** Whether an image runs a binary of one of the cluster's releases. */
export const isUpstreamImage = (name = ""): boolean => name.startsWith(UPSTREAM_PREFIX);

/** @param node matters during an upgrade */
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
 */
export async function registerComponentImages(
  dir: string,
  install: Install,
  spec: ClusterSpec,
): Promise<void> {
  const tools = writeEtcdTools(join(dirname(dir), "tools"), install);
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
  // Two releases may have the same etcd.
  const images = new Map(programs.map((each) => [formatImage(each.component, each.binary), each]));

  await Promise.all(
    [...images].map(([name, { component, binary }]) => {
      const env = componentEnv(install, component, spec);
      if (component === "etcd")
        env["PATH"] = `${binary ? dirname(binary.path) : tools}:${env["PATH"]}`;
      return addImage(dir, {
        name,
        rootfs: "/",
        entrypoint: binary ? [binary.path] : nodeCommand(install, component),
        env: Object.entries(env).map(([key, value]) => `${key}=${value}`),
        // Anyone who can start a container on the node's root file system can read the cluster's
        // keys.
        namespaces: ["kube-system"],
        ...(!spec.multiHost &&
          CONTROL_PLANE_COMPONENTS.some((name) => name === component) && {
            nodeDirectories: KUBERNETES_DIRECTORIES,
          }),
      });
    }),
  );
}

/** Writes the commands of upstream's etcd image, for `kubectl exec`. etcdutl restores snapshots. */
function writeEtcdTools(dir: string, install: Install): string {
  mkdirSync(dir, { recursive: true });
  replaceFile(join(dir, "etcd"), bundleScript(install, "etcd"), 0o755);
  replaceFile(join(dir, "etcdutl"), bundleScript(install, "etcdutl"), 0o755);
  replaceFile(join(dir, "etcdctl"), etcdctlScript(install, { restoresOwnFormat: true }), 0o755);
  return dir;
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
