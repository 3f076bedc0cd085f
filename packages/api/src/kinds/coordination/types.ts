import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type Lease = Namespaced<Obj<k8s.V1Lease>>;
export const Leases = resourceType<Lease>("coordination.k8s.io", "v1", "leases", "Lease");
