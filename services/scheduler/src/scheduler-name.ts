import type { Pod } from "@flotilla/api";

/**
 * Returns the name of the scheduler that is responsible for the pod. The API server sets it, but
 * static pods may lack it.
 */
export const getSchedulerName = (pod: Pod): string => pod.spec.schedulerName ?? "default-scheduler";
