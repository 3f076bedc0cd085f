import { dirname, join, resolve } from "node:path";
import { NODE_PATHS } from "../node-paths.ts";
import type { ClusterSpec } from "../spec.ts";
import { nodeTracing, READS_TRACING_FILE, tracingFile } from "../tracing.ts";
import { auditLogFile, auditPolicyFile } from "./audit.ts";
import { cloudConfigFile } from "./control-plane.ts";
import type { HostPathVolume } from "./static-pod.ts";

const directory = (name: string, path: string): HostPathVolume => ({
  name,
  hostPath: { path, type: "DirectoryOrCreate" },
});
const file = (name: string, path: string): HostPathVolume => ({
  name,
  hostPath: { path, type: "FileOrCreate" },
});

const certificates = directory("k8s-certs", NODE_PATHS.pki);
const kubeconfig = (name: string) =>
  file("kubeconfig", join(NODE_PATHS.kubernetes, `${name}.conf`));

const VOLUMES: Record<string, HostPathVolume[]> = {
  etcd: [
    directory("etcd-certs", join(NODE_PATHS.pki, "etcd")),
    directory("etcd-data", NODE_PATHS.etcdData),
  ],
  "kube-apiserver": [
    certificates,
    file("dashboard-audit-policy", auditPolicyFile(NODE_PATHS)),
    directory("dashboard-audit-log", dirname(auditLogFile(NODE_PATHS))),
  ],
  "kube-scheduler": [certificates, kubeconfig("scheduler")],
  "kube-controller-manager": [certificates, kubeconfig("controller-manager")],
  "cloud-controller-manager": [
    kubeconfig("cloud-controller-manager"),
    file("cloud-config", cloudConfigFile(NODE_PATHS)),
  ],
  federation: [kubeconfig("federation")],
};

/**
 * Returns the volumes with the files that a control plane component's default flags name, and the
 * user's. Where kubeadm has one, it has the same name.
 */
export function componentVolumes(spec: ClusterSpec, component: string): HostPathVolume[] {
  const isTraced = nodeTracing(spec) && READS_TRACING_FILE.includes(component);
  const defaults = [
    ...(VOLUMES[component] ?? []),
    ...(isTraced ? [file("tracing-config", tracingFile(NODE_PATHS))] : []),
  ];
  const extra = (spec.controlPlane?.extraVolumes ?? []).filter(
    (each) => each.component === component,
  );
  const isReplaced = ({ name, hostPath }: HostPathVolume) =>
    extra.some((each) => each.name === name || resolve(each.mountPath) === hostPath.path);

  return [
    ...defaults.filter((volume) => !isReplaced(volume)),
    ...extra.map(({ name, hostPath, pathType, mountPath, readOnly }) => ({
      name,
      hostPath: { path: hostPath, type: pathType },
      mount: { mountPath, readOnly },
    })),
  ];
}
