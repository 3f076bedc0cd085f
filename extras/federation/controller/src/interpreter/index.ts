import type { KubeObject } from "@flotilla/api";
import type { KindRules } from "./rules.ts";
import { service } from "./service.ts";
import { daemonSet, deployment, statefulSet } from "./workloads.ts";

export type { AnyObject, MemberStatus } from "./rules.ts";

const RULES: readonly KindRules[] = [deployment, statefulSet, daemonSet, service];
const NONE: Omit<KindRules, "apiVersion" | "kind"> = {};

/**
 * Returns the interpreter rules for an object's kind. Objects of other kinds are propagated
 * unchanged.
 */
export const rulesFor = ({
  apiVersion,
  kind,
}: Pick<KubeObject, "apiVersion" | "kind">): Omit<KindRules, "apiVersion" | "kind"> =>
  RULES.find((rules) => rules.apiVersion === apiVersion && rules.kind === kind) ?? NONE;
