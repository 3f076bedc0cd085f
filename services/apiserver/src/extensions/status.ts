/**
 * Computes the status of a CustomResourceDefinition by comparing it with the others
 * (apiextensions-apiserver/pkg/controller/status).
 */
import {
  type CustomResourceDefinition,
  type Int64,
  isConditionTrue,
  jsonEqual,
  replaceCondition,
} from "@flotilla/api";
import { aggregate } from "../request/errors.ts";

type Names = CustomResourceDefinition["spec"]["names"];
type Condition = {
  type: string;
  status: string;
  lastTransitionTime?: string;
  reason?: string;
  message?: string;
  observedGeneration?: Int64;
};
type Status = NonNullable<CustomResourceDefinition["status"]>;

const APPROVAL_ANNOTATION = "api-approved.kubernetes.io";
const PROTECTED_GROUP = /(^|\.)(k8s\.io|kubernetes\.io)$/;

/**
 * Returns the status to write, or undefined if it is up to date.
 * @param others the other CRDs of the same group
 */
export function nextStatus(
  crd: CustomResourceDefinition,
  others: readonly CustomResourceDefinition[],
  nowMs: number,
): Status | undefined {
  const before = crd.status ?? ({} as Status);
  const { names, conflict } = acceptedNames(crd, others);

  let conditions = (before.conditions ?? []) as Condition[];
  const set = (condition: Condition) => (conditions = withCondition(conditions, condition, nowMs));

  set(
    conflict ?? {
      type: "NamesAccepted",
      status: "True",
      reason: "NoConflicts",
      message: "no conflicts found",
    },
  );
  if (!isConditionTrue(conditions, "Established")) {
    set(
      conflict
        ? {
            type: "Established",
            status: "False",
            reason: "NotAccepted",
            message: "not all names are accepted",
          }
        : {
            type: "Established",
            status: "True",
            reason: "InitialNamesAccepted",
            message: "the initial names have been accepted",
          },
    );
  }

  const approval = approvalCondition(crd);
  if (approval) set(approval);

  const status = {
    ...before,
    acceptedNames: names,
    conditions,
    storedVersions: before.storedVersions ?? [],
  } as Status;
  return jsonEqual(status, before) ? undefined : status;
}

export const isEstablished = (crd: CustomResourceDefinition): boolean =>
  isConditionTrue(crd.status?.conditions, "Established");
export const areNamesAccepted = (crd: CustomResourceDefinition): boolean =>
  isConditionTrue(crd.status?.conditions, "NamesAccepted");
export const isTerminating = (crd: CustomResourceDefinition): boolean =>
  crd.metadata.deletionTimestamp !== undefined;

/** Adds or replaces a condition. Its lastTransitionTime changes only if its status does. */
export const withCondition = (
  conditions: readonly Condition[],
  next: Condition,
  nowMs: number,
): Condition[] => replaceCondition(conditions, next, nowMs).map(ordered);

const ordered = ({
  lastTransitionTime,
  message,
  observedGeneration,
  reason,
  status,
  type,
}: Condition): Condition => ({
  ...(lastTransitionTime === undefined ? {} : { lastTransitionTime }),
  ...(message === undefined ? {} : { message }),
  ...(observedGeneration === undefined ? {} : { observedGeneration }),
  ...(reason === undefined ? {} : { reason }),
  status,
  type,
});

/**
 * Returns the names that no other definition of the group uses. The condition describes the last
 * conflict.
 */
function acceptedNames(
  crd: CustomResourceDefinition,
  others: readonly CustomResourceDefinition[],
): { names: Names; conflict: Condition | undefined } {
  const requested = crd.spec.names;
  const previous = (crd.status?.acceptedNames ?? {}) as Partial<Names>;
  const taken = takenNames(others);

  let conflict: Condition | undefined;
  const reject = (reason: string, message: string) =>
    (conflict = { type: "NamesAccepted", status: "False", reason, message });

  const one = (name: "plural" | "singular", reason: string): string => {
    const value = requested[name] ?? "";
    if (value === "" || !taken.resources.has(value)) return value;
    reject(reason, `${JSON.stringify(value)} is already in use`);
    return previous[name] ?? "";
  };

  const kind = (name: "kind" | "listKind", reason: string): string => {
    const value = requested[name] ?? "";
    if (value === "" || !taken.kinds.has(value)) return value;
    reject(reason, `${JSON.stringify(value)} is already in use`);
    return previous[name] ?? "";
  };

  const plural = one("plural", "PluralConflict");
  const singular = one("singular", "SingularConflict");

  const inUse = (requested.shortNames ?? []).filter((name) => taken.resources.has(name));
  if (inUse.length > 0) {
    reject(
      "ShortNamesConflict",
      aggregate(inUse.map((name) => `${JSON.stringify(name)} is already in use`)),
    );
  }
  const shortNames = inUse.length > 0 ? previous.shortNames : requested.shortNames;

  const kindName = kind("kind", "KindConflict");
  const listKind = kind("listKind", "ListKindConflict");
  const names = {
    ...(requested.categories ? { categories: requested.categories } : {}),
    kind: kindName,
    ...(listKind ? { listKind } : {}),
    plural,
    ...(shortNames ? { shortNames } : {}),
    ...(singular ? { singular } : {}),
  };
  return { names, conflict };
}

function takenNames(others: readonly CustomResourceDefinition[]): {
  resources: Set<string>;
  kinds: Set<string>;
} {
  const resources = new Set<string>();
  const kinds = new Set<string>();
  for (const { status } of others) {
    const names = status?.acceptedNames as Partial<Names> | undefined;
    for (const name of [names?.plural, names?.singular, ...(names?.shortNames ?? [])]) {
      if (name) resources.add(name);
    }
    for (const name of [names?.kind, names?.listKind]) if (name) kinds.add(name);
  }
  return { resources, kinds };
}

/**
 * Groups that belong to the Kubernetes community, such as *.k8s.io, need an annotation that proves
 * approval (KEP-1111).
 */
function approvalCondition({ spec, metadata }: CustomResourceDefinition): Condition | undefined {
  if (!PROTECTED_GROUP.test(spec.group)) return undefined;
  const type = "KubernetesAPIApprovalPolicyConformant";
  const value = metadata.annotations?.[APPROVAL_ANNOTATION] ?? "";
  const text = `protected groups must have approval annotation ${JSON.stringify(APPROVAL_ANNOTATION)}`;
  if (value === "") {
    return {
      type,
      status: "False",
      reason: "MissingAnnotation",
      message: `${text}, see https://github.com/kubernetes/enhancements/pull/1111`,
    };
  }
  if (value.startsWith("unapproved")) {
    return {
      type,
      status: "False",
      reason: "UnapprovedAnnotation",
      message: `not approved: ${JSON.stringify(value)}`,
    };
  }
  return { type, status: "True", reason: "ApprovedAnnotation", message: `approved in ${value}` };
}
