import type { Node, Pod } from "@flotilla/api";
import type { Listers } from "@flotilla/api/scheduling/index.ts";

/** A node group as the cloud describes it. */
export interface Group {
  id: string;
  min: number;
  max: number;
  target: number;
  /** The template for new nodes of the group. */
  template: Node;
  /** The providerIDs of its instances. */
  instances: readonly string[];
}

/** The input of the autoscaler's decisions. */
export interface View {
  nodes: readonly Node[];
  pods: readonly Pod[];
  groups: readonly Group[];
  listers: Listers;
}

/**
 * A node with this taint is being drained and will be deleted. Load balancers and the scheduler
 * exclude it.
 */
export const TO_BE_DELETED_TAINT = "ToBeDeletedByClusterAutoscaler";

export const isMarkedForDeletion = ({ spec }: Node): boolean =>
  spec?.taints?.some(({ key }) => key === TO_BE_DELETED_TAINT) ?? false;

export const findGroup = ({ spec }: Node, groups: readonly Group[]): Group | undefined =>
  groups.find(
    ({ instances }) => spec?.providerID !== undefined && instances.includes(spec.providerID),
  );
