import type { Container, ObjectMeta, PodSpec } from "@flotilla/api";

/**
 * Why a pod isn't allowed: a reason such as "privileged", and a detail such as
 * `container "c" must not set …`.
 */
export interface Finding {
  reason: string;
  detail: string;
}

export interface Subject {
  metadata: Pick<ObjectMeta, "annotations">;
  spec: PodSpec;
}

export interface Check {
  /**
   * Upstream's ID of the check. The checks of each level are sorted by it, which gives their
   * findings upstream's order.
   */
  id: string;
  /** The first minor version of Kubernetes with this check. */
  since: number;
  /** Baseline checks that this one is stricter than. */
  overrides?: string[];
  find(subject: Subject, minor: number): Finding | undefined;
}

type SecurityContext = NonNullable<Container["securityContext"]>;
export type Profile = { type?: string };

export function listContainers({
  initContainers = [],
  containers = [],
  ephemeralContainers = [],
}: PodSpec): Container[] {
  return [...initContainers, ...containers, ...(ephemeralContainers as Container[])];
}

export const plural = (count: number, one: string, many = `${one}s`): string =>
  count === 1 ? one : many;
/** Quotes and joins names for a message. As in upstream, quotes inside of a name aren't escaped. */
export const quoteNames = (names: Iterable<string>): string =>
  Array.from(names, (name) => `"${name}"`).join(", ");
export const sortUnique = (values: Iterable<string>): string[] => [...new Set(values)].sort();

/** Names containers in a message, such as `container "a"` or `containers "a", "b"`. */
export const naming = (containers: readonly Container[]): string =>
  `${plural(containers.length, "container")} ${quoteNames(containers.map(({ name }) => name))}`;

/**
 * Returns the containers whose security context is `bad`. The context is undefined if a container
 * has none.
 */
export const containersWhere = (
  spec: PodSpec,
  bad: (context: SecurityContext | undefined) => boolean,
): Container[] => listContainers(spec).filter(({ securityContext }) => bad(securityContext));

/**
 * Names the pod and containers with a forbidden setting, such as `pod and container "a"`. Returns
 * undefined if there are none.
 */
export function setters(pod: boolean, containers: readonly Container[]): string | undefined {
  const all = [...(pod ? ["pod"] : []), ...(containers.length > 0 ? [naming(containers)] : [])];
  return all.length > 0 ? all.join(" and ") : undefined;
}

/**
 * Returns whether the pod is exempt from checks of Linux settings. Since version 1.25, Windows pods
 * are.
 */
export const isWindows = ({ os }: PodSpec, minor: number): boolean =>
  minor >= 25 && os?.name === "windows";

/**
 * Returns whether a pod runs in its own user namespace. Its root user is unprivileged on the host,
 * so since version 1.35 fewer checks apply.
 */
export const hasUserNamespace = ({ hostUsers }: PodSpec, minor: number): boolean =>
  minor >= 35 && hostUsers === false;

/**
 * Finds containers whose procMount isn't the default. They would see parts of /proc that are
 * normally masked.
 */
export function unmaskedProc(spec: PodSpec): Finding | undefined {
  const bad = containersWhere(spec, (context) => (context?.procMount ?? "Default") !== "Default");
  if (bad.length === 0) return undefined;
  const values = sortUnique(
    bad
      .map(({ securityContext }) => securityContext?.procMount)
      .filter((mount) => mount !== undefined && mount !== null),
  );
  return {
    reason: "procMount",
    detail: `${naming(bad)} must not set securityContext.procMount to ${quoteNames(values)}`,
  };
}

export const VALID_SECCOMP = new Set(["RuntimeDefault", "Localhost"]);
