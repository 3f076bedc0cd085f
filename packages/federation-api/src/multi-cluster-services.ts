import { type Condition, type KubeObject, type Namespaced, resourceType } from "@flotilla/api";

/** Exports the Service of the same name to all member clusters (KEP-1645). */
export interface ServiceExport extends Namespaced<KubeObject> {
  status?: { conditions?: Condition[] };
}

/** A Service imported from the clusters that export it (KEP-1645). */
export interface ServiceImport extends Namespaced<KubeObject> {
  spec: {
    type: "ClusterSetIP" | "Headless";
    ips?: string[];
    ports: { name?: string; protocol?: string; appProtocol?: string; port: number }[];
  };
  status?: { clusters?: { cluster: string }[] };
}

const GROUP = "multicluster.x-k8s.io";

export const ServiceExports = resourceType<ServiceExport>(
  GROUP,
  "v1alpha1",
  "serviceexports",
  "ServiceExport",
);
export const ServiceImports = resourceType<ServiceImport>(
  GROUP,
  "v1alpha1",
  "serviceimports",
  "ServiceImport",
);
