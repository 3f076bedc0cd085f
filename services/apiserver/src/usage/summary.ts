/**
 * The fields of a kubelet's /stats/summary (stats/v1alpha1) that are used here. A value is missing
 * until it has been measured.
 */
export interface Summary {
  node: Usage;
  pods: PodUsage[];
}

interface Usage {
  cpu?: { usageNanoCores?: number };
  memory?: { workingSetBytes?: number };
}

export interface ContainerUsage extends Usage {
  name: string;
}

interface PodUsage {
  podRef: { namespace: string; name: string };
  containers: ContainerUsage[];
}

/**
 * CPU usage is an average over this time, which is upstream's default for how often a kubelet
 * measures its containers.
 */
export const CPU_WINDOW = "10s";
