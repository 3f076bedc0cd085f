import { join } from "node:path";
import type { NodeLayout } from "@flotilla/cluster-spec";
import { type ClusterSpec, controlPlanesOf } from "@flotilla/cluster-spec";

/** Returns the environment for etcdctl on a control plane node. The local member is the first endpoint. */
export function etcdctlEnv(spec: ClusterSpec, name: string, layout: NodeLayout): Record<string, string> {
  const all = controlPlanesOf(spec);
  const local = all.filter((node) => node.name === name);
  if (local.length === 0) return {};
  const pki = (file: string) => join(layout.pki, "etcd", file);
  return {
    ETCDCTL_API: "3",
    ETCDCTL_ENDPOINTS: [...local, ...all.filter((node) => node.name !== name)].map(({ address }) => `https://${address}:2379`).join(),
    ETCDCTL_CACERT: pki("ca.crt"),
    ETCDCTL_CERT: pki("healthcheck-client.crt"),
    ETCDCTL_KEY: pki("healthcheck-client.key"),
  };
}
