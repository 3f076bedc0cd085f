/**
 * Resizes pods in place (KEP-1287, KEP-5419). Only cpu and memory of a pod and of its containers
 * may change.
 */
import { zip } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import type { ResourceList } from "../../../quantity.ts";
import { isSidecar, podQosClass } from "../pod-spec/resources.ts";
import type { Requirements } from "../pod-spec/validation/resources.ts";
import type { Container, Pod, PodSpec } from "../types.ts";
import { isMirrorPod } from "./state.ts";
import { validatePod } from "./validation.ts";

const LISTS = ["containers", "initContainers"] as const;
const RESIZABLE = ["cpu", "memory"];
const ONLY_RESIZABLE = "only cpu and memory resources are mutable";

/**
 * Resets the new pod to the old one except for the requested resources. Lists with different or
 * reordered containers are left as they are, for `validatePodResize` to reject.
 */
export function keepAllButResources(pod: Pod, old: Pod): void {
  const spec: PodSpec = { ...old.spec };
  for (const list of LISTS) {
    const requested = pod.spec?.[list] ?? [];
    const before = old.spec?.[list] ?? [];
    if (!haveSameNames(requested, before)) {
      spec[list] = requested;
    } else if (before.length > 0) {
      spec[list] = zip(requested, before).map(([expected, c]) =>
        replaceMembers(expected, c, ["resources", "resizePolicy"]),
      );
    }
  }
  pod.spec = replaceMembers(pod.spec, spec, ["resources"]);
  keepMetadata(pod, old);
  pod.status = old.status;
}

/**
 * Restores the metadata that clients may write. The field managers stay, since they record this
 * request.
 */
export function keepMetadata(pod: Pod, old: Pod): void {
  pod.metadata = replaceMembers(old.metadata, pod.metadata, [
    "labels",
    "annotations",
    "finalizers",
    "ownerReferences",
  ]);
}

/**
 * Returns a copy of `base` whose named members are taken from `source`. They are missing if
 * `source` doesn't have them.
 */
function replaceMembers<T extends object>(source: T, base: T, names: readonly (keyof T)[]): T {
  const copy = { ...base };
  for (const name of names) {
    if (source[name] === undefined) {
      delete copy[name];
    } else {
      copy[name] = source[name];
    }
  }
  return copy;
}

const haveSameNames = (a: readonly Container[], b: readonly Container[]): boolean =>
  a.length === b.length && a.every(({ name }, i) => name === b[i]?.name);

/** Checks that both pods have the same containers in the same order. Returns whether that is so. */
function checkOrder(pod: Pod, old: Pod, errors: FieldErrors): boolean {
  for (const list of LISTS) {
    const requested = pod.spec?.[list] ?? [];
    const before = old.spec?.[list] ?? [];
    if (requested.length !== before.length) {
      errors.forbidden(`spec.${list}`, `${list} may not be added or removed on resize`);
    } else {
      before.forEach(({ name }, i) => {
        if (requested[i]?.name !== name) {
          errors.forbidden(
            `spec.${list}[${i}].name`,
            `${list} may not be renamed or reordered on resize`,
          );
        }
      });
    }
  }
  return LISTS.every((list) => haveSameNames(pod.spec?.[list] ?? [], old.spec?.[list] ?? []));
}

export function validatePodResize(pod: Pod, old: Pod, errors: FieldErrors): void {
  const spec = pod.spec;
  const before = old.spec;
  if (isMirrorPod(old)) return errors.forbidden("[]", "static pods cannot be resized");
  if (before.os?.name === "windows") {
    return errors.forbidden("[]", "windows pods cannot be resized");
  }

  validatePod(pod, errors);
  const qosClass = podQosClass(before);
  if (podQosClass(spec) !== qosClass) {
    errors.invalid("spec", qosClass, "Pod QOS Class may not change as a result of resizing");
  }
  if (!isSupported(old)) errors.forbidden("spec", "Pod running on node without support for resize");

  checkPodLevel(spec, before, errors);
  if (!checkOrder(pod, old, errors)) return;

  for (const list of LISTS.toReversed()) {
    for (const [index, [container, previous]] of zip(
      spec[list] ?? [],
      before[list] ?? [],
    ).entries()) {
      checkNoneRemoved(container, previous, `spec.${list}[${index}].resources`, "resource", errors);
    }
  }

  zip(spec.containers, before.containers).forEach(([container, previous]) => {
    if (!isOnlyResized(container, previous)) errors.forbidden("spec", ONLY_RESIZABLE);
  });
  zip(spec.initContainers ?? [], before.initContainers ?? []).forEach(
    ([container, previous], index) => {
      checkInitContainer(container, previous, `spec.initContainers[${index}]`, errors);
    },
  );
}

/**
 * Returns whether the pod's kubelet supports resizing. If it does, the status of a running
 * container has its resources.
 */
function isSupported({ status }: Pod): boolean {
  const running = status?.containerStatuses?.find(({ state }) => state?.running);
  return !running || running.resources !== undefined;
}

function checkPodLevel(spec: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const isEmpty = ({ resources }: PodSpec) =>
    Object.keys({ ...resources?.requests, ...resources?.limits }).length === 0;
  if (isEmpty(spec) && isEmpty(before)) {
    if (errors.empty && !jsonEqual(spec.resources, before.resources)) {
      errors.forbidden("spec", ONLY_RESIZABLE);
    }
  } else if (!spec.resources) {
    errors.forbidden("spec.resources", "pod-level resources cannot be removed");
  } else {
    checkNoneRemoved(spec, before, "spec.resources", "pod-level resource", errors);
    if (!isOnlyResized(spec, before)) errors.forbidden("spec", `${ONLY_RESIZABLE} at pod-level`);
  }
}

function checkInitContainer(
  container: Container,
  old: Container,
  field: string,
  errors: FieldErrors,
): void {
  if (!isOnlyResized(container, old)) {
    errors.forbidden(
      field,
      "only cpu and memory resources for init or sidecar containers are mutable",
    );
  }
  const restarts = container.resizePolicy?.some(
    ({ restartPolicy }) => restartPolicy === "RestartContainer",
  );
  if (restarts && !isSidecar(container) && !jsonEqual(container, old)) {
    errors.forbidden(
      field,
      "non-sidecar init containers with a resize policy of RestartContainer cannot be resized",
    );
  }
}

/** A container, or the pod spec for pod-level resources. */
interface WithResources {
  resources?: Requirements;
  resizePolicy?: Container["resizePolicy"];
}

function checkNoneRemoved(
  now: WithResources,
  old: WithResources,
  field: string,
  what: string,
  errors: FieldErrors,
): void {
  for (const kind of ["requests", "limits"] as const) {
    const removed = Object.keys(old.resources?.[kind] ?? {}).some(
      (name) => now.resources?.[kind]?.[name] === undefined,
    );
    if (removed) errors.forbidden(`${field}.${kind}`, `${what} ${kind} cannot be removed`);
  }
}

/** Returns whether only cpu and memory differ. */
function isOnlyResized(now: WithResources, old: WithResources): boolean {
  const rest = ({
    resources: { requests, limits, ...others } = {},
    resizePolicy = [],
  }: WithResources) => [others, without(requests), without(limits), resizePolicy];
  return jsonEqual(rest(now), rest(old));
}

const without = (list: ResourceList = {}): ResourceList =>
  Object.fromEntries(Object.entries(list).filter(([name]) => !RESIZABLE.includes(name)));
