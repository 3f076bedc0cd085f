import type { Node, Pod } from "@flotilla/api";
import type { Listers } from "@flotilla/api/scheduling/index.ts";

/** A node group as the cloud describes it. */
export interface Group {
  id: string;
  min: number;
  max: number;
  target: number;
  /** What a new node of the group looks like. */
  template: Node;
  /** The providerIDs of its instances. */
  instances: readonly string[];
}

/** Everything that the autoscaler decides by. */
export interface View {
  nodes: readonly Node[];
  pods: readonly Pod[];
  groups: readonly Group[];
  listers: Listers;
}

/** A node with this taint is being emptied and then removed. Load balancers and the scheduler leave it out, too. */
export const LEAVING = "ToBeDeletedByClusterAutoscaler";

export const isLeaving = ({ spec }: Node): boolean => spec?.taints?.some(({ key }) => key === LEAVING) ?? false;

export const groupOf = ({ spec }: Node, groups: readonly Group[]): Group | undefined =>
  groups.find(({ instances }) => spec?.providerID !== undefined && instances.includes(spec.providerID));
