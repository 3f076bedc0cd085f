import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote } from "@flotilla/base";
import { addImage } from "@flotilla/cri/images.ts";
import { replaceFile } from "@flotilla/process";
import { bundleOf, componentCommand, componentEnv, type Install, VERSION_TAG } from "../install.ts";
import type { ClusterSpec } from "../spec.ts";

export const componentImage = (component: string, { etcd }: Pick<ClusterSpec, "etcd">): string =>
  component === "etcd" && etcd ? `flotilla/upstream-etcd:${etcd.version}` : `flotilla/${component}:${VERSION_TAG}`;

/** The components that run as pods in every cluster, including on nodes joined with upstream kubeadm. */
export const ADDON_COMPONENTS = ["kube-proxy", "kube-dns", "ingress", "overlay"];
const CONTROL_PLANE = ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];
const CLOUD = ["cloud-controller-manager", "cloud-disk", "cluster-autoscaler"];
const COMPONENTS = [...CONTROL_PLANE, ...ADDON_COMPONENTS, ...CLOUD, "federation"];

/**
 * Registers a process runtime image for each component. Its root is the node's own file system, and its entrypoint is the component's
 * binary.
 */
export async function registerComponentImages(dir: string, install: Install, spec: ClusterSpec): Promise<void> {
  const tools = writeEtcdTools(join(dirname(dir), "tools"), install);
  await Promise.all(
    COMPONENTS.map((component) => {
      const env = componentEnv(install, component, spec);
      if (component === "etcd") env["PATH"] = `${tools}:${env["PATH"]}`;
      return addImage(dir, {
        name: componentImage(component, spec),
        rootfs: "/",
        entrypoint: componentCommand(component, install, spec),
        env: Object.entries(env).map(([key, value]) => `${key}=${value}`),
        // Anyone who can start a container on the node's root file system can read the cluster's keys.
        namespaces: ["kube-system"],
      });
    }),
  );
}

/** Writes the commands of upstream's etcd image, for `kubectl exec`. etcdutl restores snapshots. */
function writeEtcdTools(dir: string, install: Install): string {
  mkdirSync(dir, { recursive: true });
  for (const [name, bundle] of Object.entries({ etcd: "etcd", etcdutl: "etcd", etcdctl: "etcdctl" }))
    replaceFile(
      join(dir, name),
      `#!/bin/sh\nexec ${shellQuote(install.node)} ${shellQuote(join(install.dist, `${bundle}.mjs`))} "$@"\n`,
      0o755,
    );
  return dir;
}

export const bundlesNeeded = (): string[] => [...COMPONENTS.map(bundleOf), "kubelet", "container-runtime", "relay", "cloud", "etcdctl"];
