/** The messages between the API server and its validation thread. */
import {
  collectSentEmpties,
  isApiError,
  type KubeObject,
  type ResourceDefinition,
  type SentEmpties,
  type Status,
  type ValidationContext,
  type Write,
} from "@flotilla/api";
import { validateWithinLimits } from "./limits.ts";

export interface Job {
  group: string;
  version: string;
  resource: string;
  /** The definition of a custom resource. */
  crd: KubeObject | undefined;
  write: Write;
  sentEmpties: SentEmpties;
  namespace: string;
  nowMs: number;
  username: string;
}

export interface Verdict {
  warnings: string[];
  /** Why the object is rejected. Undefined if the object is valid. */
  rejection?: Status;
}

/** Objects of these groups have schemas or CEL, and their validation needs no other objects. */
const GROUPS = ["apiextensions.k8s.io", "admissionregistration.k8s.io"];

/** Returns whether the thread can validate objects of this kind. */
export const canValidateInThread = ({ custom, group }: ResourceDefinition): boolean =>
  custom !== undefined || GROUPS.includes(group);

export function createJob(
  { group, version, resource, custom }: ResourceDefinition,
  write: Write,
  { namespace, nowMs, user }: ValidationContext,
): Job {
  const sentEmpties = collectSentEmpties(write.object);
  return {
    group,
    version,
    resource,
    crd: custom?.crd,
    write,
    sentEmpties,
    namespace,
    nowMs,
    username: user?.username ?? "",
  };
}

/** Validates an object without any side effect: even its warnings are part of the result. */
export function computeVerdict(
  def: ResourceDefinition,
  write: Write,
  context: ValidationContext,
): Verdict {
  const warnings: string[] = [];
  try {
    validateWithinLimits(def, write, { ...context, warn: (text) => void warnings.push(text) });
    return { warnings };
  } catch (error) {
    if (!isApiError(error)) throw error;
    return { warnings, rejection: error.status };
  }
}
