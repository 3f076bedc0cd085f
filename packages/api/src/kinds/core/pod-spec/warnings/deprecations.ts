/** Warnings for deprecated and non-functional pod fields. */

import { labelValueErrors } from "../../../../names.ts";
import { namedOldLabelWarnings, oldLabelWarnings } from "../../../../validation/old-node-labels.ts";
import { claimSpecWarnings } from "../../persistent-volume-claim/warnings.ts";
import type { PodSpec } from "../../types.ts";

type NodeAffinity = NonNullable<NonNullable<PodSpec["affinity"]>["nodeAffinity"]>;
type NodeSelectorTerm = NonNullable<
  NonNullable<NodeAffinity["requiredDuringSchedulingIgnoredDuringExecution"]>["nodeSelectorTerms"]
>[number];

const SYSCTLS = 'non-functional in v1.11+; use the "sysctls" field instead';
const ANNOTATIONS = new Map([
  [
    "scheduler.alpha.kubernetes.io/critical-pod",
    'non-functional in v1.16+; use the "priorityClassName" field instead',
  ],
  ["security.alpha.kubernetes.io/sysctls", SYSCTLS],
  ["security.alpha.kubernetes.io/unsafe-sysctls", SYSCTLS],
]);
const SECCOMP = 'non-functional in v1.27+; use the "seccompProfile" field instead';

const VOLUMES = new Map([
  ["photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"],
  ["gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"],
  ["scaleIO", "deprecated in v1.16, non-functional in v1.22+"],
  ["flocker", "deprecated in v1.22, non-functional in v1.25+"],
  ["storageos", "deprecated in v1.22, non-functional in v1.25+"],
  ["quobyte", "deprecated in v1.22, non-functional in v1.25+"],
  ["glusterfs", "deprecated in v1.25, non-functional in v1.26+"],
  ["cephfs", "deprecated in v1.28, non-functional in v1.31+"],
  ["rbd", "deprecated in v1.28, non-functional in v1.31+"],
]);

/**
 * Returns warnings about the deprecated fields, node labels and annotations that a pod uses.
 * @param root path of the pod or template with a trailing dot, or ""
 */
export function deprecations(
  spec: PodSpec,
  annotations: Readonly<Record<string, string>>,
  root: string,
): string[] {
  const found = (field: string, why: string | undefined) =>
    why === undefined ? [] : [`${root}${field}: ${why}`];
  const {
    requiredDuringSchedulingIgnoredDuringExecution: required,
    preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
  } = spec.affinity?.nodeAffinity ?? {};
  const nodes = `${root}spec.affinity.nodeAffinity`;

  return [
    ...Object.keys(spec.nodeSelector ?? {}).flatMap((key) =>
      oldLabelWarnings(`${root}spec.nodeSelector[${key}]`, key),
    ),
    ...(required?.nodeSelectorTerms ?? []).flatMap((term, i) =>
      deprecatedTermLabels(
        term,
        `${nodes}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[${i}]`,
      ),
    ),
    ...preferred.flatMap(({ preference }, i) =>
      termWarnings(
        preference,
        `${nodes}.preferredDuringSchedulingIgnoredDuringExecution[${i}].preference`,
      ),
    ),
    ...(spec.topologySpreadConstraints ?? []).flatMap(({ topologyKey, labelSelector }, i) => {
      const at = `${root}spec.topologySpreadConstraints[${i}]`;
      return [
        ...namedOldLabelWarnings(`${at}.topologyKey`, topologyKey),
        ...(labelSelector ? [] : [nullSelector(at)]),
      ];
    }),
    ...[...ANNOTATIONS].flatMap(([key, why]) =>
      found(`metadata.annotations[${key}]`, annotations[key] === undefined ? undefined : why),
    ),
    ...(spec.volumes ?? []).flatMap((volume, i) => [
      ...deprecatedSources(volume, `${root}spec.volumes[${i}]`),
      ...claimSpecWarnings(
        volume.ephemeral?.volumeClaimTemplate?.spec,
        `${root}spec.volumes[${i}].ephemeral.volumeClaimTemplate.spec`,
      ),
    ]),
  ];
}

export const nullSelector = (field: string): string =>
  `${field}.labelSelector: a null labelSelector results in matching no pod`;

/**
 * Warns about the annotation that named a seccomp profile before pods had a field for it.
 * @param container name of the container, or undefined for the pod
 */
export function seccompWarnings(
  { securityContext }: { securityContext?: { seccompProfile?: object } },
  annotations: Readonly<Record<string, string>>,
  root: string,
  container?: string,
): string[] {
  const key =
    container === undefined
      ? "seccomp.security.alpha.kubernetes.io/pod"
      : `container.seccomp.security.alpha.kubernetes.io/${container}`;
  return annotations[key] === undefined || securityContext?.seccompProfile
    ? []
    : [`${root}metadata.annotations[${key}]: ${SECCOMP}`];
}

/**
 * Returns warnings about the deprecated labels and invalid values in a node selector term.
 * Preferences may have invalid values, which match no node.
 */
const termWarnings = (term: NodeSelectorTerm, field: string): string[] =>
  (term.matchExpressions ?? []).flatMap((expression, i) => [
    ...namedOldLabelWarnings(`${field}.matchExpressions[${i}].key`, expression.key),
    ...(expression.values ?? []).flatMap((value, at) =>
      labelValueErrors(value).map(
        (problem) =>
          `${field}.matchExpressions[${i}].values[${at}]: ${value} is invalid, ${problem}`,
      ),
    ),
  ]);

/** Warns about deprecated node labels in a node affinity term. */
export const deprecatedTermLabels = (
  { matchExpressions = [] }: NodeSelectorTerm,
  field: string,
): string[] =>
  matchExpressions.flatMap(({ key }, i) =>
    namedOldLabelWarnings(`${field}.matchExpressions[${i}].key`, key),
  );

/** Warns about deprecated and removed volume plugins. */
export const deprecatedSources = (volume: object, field: string): string[] =>
  Object.keys(volume)
    .filter((source) => VOLUMES.has(source))
    .map((source) => {
      // Upstream's message spells the field differently.
      const spelling = source === "storageos" ? "storageOS" : source;
      return `${field}.${spelling}: ${VOLUMES.get(source)}`;
    });
