import { virtualType } from "../../resource-type.ts";
import type { KubeObject } from "../../types.ts";

export interface NodeMetrics extends KubeObject {
  timestamp: string;
  /** The length of time over which the usage is averaged, as a Go duration. */
  window: string;
  usage: Record<string, string>;
}
export const NodeMetricsResource = virtualType<NodeMetrics>(
  "metrics.k8s.io",
  "v1beta1",
  "nodes",
  "NodeMetrics",
  { namespaced: false },
);

export interface PodMetrics extends KubeObject {
  timestamp: string;
  window: string;
  containers: { name: string; usage: Record<string, string> }[];
}
export const PodMetricsResource = virtualType<PodMetrics>(
  "metrics.k8s.io",
  "v1beta1",
  "pods",
  "PodMetrics",
);
