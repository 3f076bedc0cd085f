import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote } from "@flotilla/base";
import { addImage } from "@flotilla/cri/images.ts";
import { replaceFile } from "@flotilla/process";
import { bundleOf, componentEnv, type Install, programOf, VERSION_TAG } from "../install.ts";
import type { ClusterSpec } from "../spec.ts";

export const componentImage = (component: string, { etcd }: Pick<ClusterSpec, "etcd">): string =>
  component === "etcd" && etcd ? `flotilla/upstream-etcd:${etcd.version}` : `flotilla/${component}:${VERSION_TAG}`;

/** The components that run as pods of any cluster, also on the nodes that the real kubeadm has joined. */
export const ADDON_COMPONENTS = ["kube-proxy", "kube-dns", "ingress", "overlay"];
const CONTROL_PLANE = ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];
const CLOUD = ["cloud-controller-manager", "cloud-disk", "cluster-autoscaler"];
const COMPONENTS = [...CONTROL_PLANE, ...ADDON_COMPONENTS, ...CLOUD, "federation"];

/** Registers an image of the process runtime for each component. Its root is the machine's own file system, and it starts the component's program. */
export async function registerComponentImages(folder: string, install: Install, spec: ClusterSpec): Promise<void> {
  const tools = writeStoreTools(join(dirname(folder), "tools"), install);
  await Promise.all(
    COMPONENTS.map((component) => {
      const env = componentEnv(install, component, spec);
      if (component === "etcd") env["PATH"] = `${tools}:${env["PATH"]}`;
      return addImage(folder, {
        name: componentImage(component, spec),
        rootfs: "/",
        entrypoint: programOf(component, install, spec),
        env: Object.entries(env).map(([key, value]) => `${key}=${value}`),
        // Whoever can start a container on the machine's own files can read the cluster's keys.
        namespaces: ["kube-system"],
      });
    }),
  );
}

/** Makes the commands that upstream's image of etcd has, for `kubectl exec`. Etcdutl is there to restore snapshots. */
function writeStoreTools(folder: string, install: Install): string {
  mkdirSync(folder, { recursive: true });
  for (const [name, bundle] of Object.entries({ etcd: "etcd", etcdutl: "etcd", etcdctl: "etcdctl" }))
    replaceFile(
      join(folder, name),
      `#!/bin/sh\nexec ${shellQuote(install.node)} ${shellQuote(join(install.dist, `${bundle}.mjs`))} "$@"\n`,
      0o755,
    );
  return folder;
}

export const bundlesNeeded = (): string[] => [...COMPONENTS.map(bundleOf), "kubelet", "container-runtime", "relay", "cloud", "etcdctl"];
