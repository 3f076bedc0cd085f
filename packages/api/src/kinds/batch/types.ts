import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj, WithSpec } from "../../types.ts";

export type CronJob = Namespaced<WithSpec<Obj<k8s.V1CronJob>>>;
export const CronJobs = resourceType<CronJob>("batch", "v1", "cronjobs", "CronJob");

export type Job = Namespaced<WithSpec<Obj<k8s.V1Job>>>;
export const Jobs = resourceType<Job>("batch", "v1", "jobs", "Job");
