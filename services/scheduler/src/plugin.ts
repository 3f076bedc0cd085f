// The plugin interface as the scheduler uses it: with devices, disruption budgets, and volumes that
// can be reserved.
import type { PodDisruptionBudget } from "@flotilla/api";
import type * as scheduling from "@flotilla/api/scheduling/index.ts";
import type { DraManager } from "./devices/dra-manager.ts";
import type { VolumeBinder } from "./volumes/volume-binder.ts";

export {
  type ClusterEvent,
  FilterError,
  type Instance,
  MAX_SCORE,
  normalizeByMax,
  type Rejection,
  reject,
  rejectUnresolvable,
} from "@flotilla/api/scheduling/index.ts";

export interface Listers extends scheduling.Listers {
  budgets(namespace: string): PodDisruptionBudget[];
  volumes: VolumeBinder;
  devices: DraManager;
}

export type Cycle = scheduling.Cycle<Listers>;
export type Plugin = scheduling.Plugin<Listers>;
