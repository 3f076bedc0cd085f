import type { Call } from "../request/call.ts";
import type { AdmissionAttributes } from "./plugin.ts";

type RequestDetails = Pick<
  AdmissionAttributes,
  "operation" | "definition" | "namespace" | "name" | "dryRun" | "reservation"
> &
  Partial<Pick<AdmissionAttributes, "requestedName" | "subresource">>;

/** Builds the admission attributes of a request, in the same form for every operation. */
export function admissionAttributes(
  {
    user,
    query,
    warnings,
    annotations,
    stats,
  }: Pick<Call, "user" | "warnings" | "annotations" | "stats"> & Partial<Pick<Call, "query">>,
  {
    operation,
    definition,
    namespace,
    name,
    requestedName = "",
    subresource = "",
    dryRun,
    reservation,
  }: RequestDetails,
): AdmissionAttributes {
  return {
    operation,
    definition,
    namespace,
    name,
    requestedName,
    subresource,
    query,
    user,
    dryRun,
    warnings,
    reservation,
    annotations,
    stats,
  };
}
