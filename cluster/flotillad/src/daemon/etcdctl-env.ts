import { join } from "node:path";
import type { MachineLayout } from "@flotilla/cluster-spec";
import { type ClusterSpec, controlPlanesOf } from "@flotilla/cluster-spec";

/** The variables with which etcdctl reaches the cluster's store from a control plane. Its own member comes first. */
export function etcdctlEnv(spec: ClusterSpec, name: string, layout: MachineLayout): Record<string, string> {
  const all = controlPlanesOf(spec);
  const own = all.filter((machine) => machine.name === name);
  if (own.length === 0) return {};
  const pki = (file: string) => join(layout.pki, "etcd", file);
  return {
    ETCDCTL_API: "3",
    ETCDCTL_ENDPOINTS: [...own, ...all.filter((machine) => machine.name !== name)].map(({ address }) => `https://${address}:2379`).join(),
    ETCDCTL_CACERT: pki("ca.crt"),
    ETCDCTL_CERT: pki("healthcheck-client.crt"),
    ETCDCTL_KEY: pki("healthcheck-client.key"),
  };
}
