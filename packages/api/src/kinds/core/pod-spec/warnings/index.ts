/**
 * Warnings for pod settings that are accepted but have no effect, or probably not the intended one
 * (upstream: pkg/api/pod/warnings.go).
 */
import type { KubeObject } from "../../../../types.ts";
import { fractionalByteWarnings } from "../../../../validation/fractional-bytes.ts";
import { ipWarnings } from "../../../../validation/ip-warnings.ts";
import type { Container, PodSpec, PodTemplateSpec } from "../../types.ts";
import { appArmorWarnings } from "../app-armor.ts";
import { deprecations, nullSelector, seccompWarnings } from "./deprecations.ts";
import { overlappingFiles } from "./overlapping-files.ts";
import { type ContainerWithPath, portWarnings } from "./ports.ts";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

/**
 * Returns the warnings about a pod or pod template, such as for deprecated fields and duplicate
 * entries.
 * @param field path of the template, such as `spec.template`; empty for a pod itself
 */
export function podTemplateWarnings({ metadata, spec }: PodTemplateSpec, field: string): string[] {
  if (!spec) return [];

  const root = field === "" ? "" : `${field}.`;
  const at = `${root}spec`;
  const annotations = metadata?.annotations ?? {};
  const containers = LISTS.flatMap((list) =>
    (spec[list] ?? []).map(
      (container, index): ContainerWithPath => [`${at}.${list}[${index}]`, container],
    ),
  );
  const graceSeconds = spec.terminationGracePeriodSeconds ?? 0;
  const names = (spec.imagePullSecrets ?? []).map(({ name }) => name ?? "");

  return [
    ...deprecations(spec, annotations, root),
    ...overlappingFiles(spec.volumes ?? []),
    ...warnAboutDuplicates(
      (spec.hostAliases ?? []).map(({ ip }) => ip ?? ""),
      (index) => `${at}.hostAliases[${index}].ip: duplicate ip`,
    ),
    ...warnAboutDuplicates(
      names,
      (index) => `${at}.imagePullSecrets[${index}].name: duplicate name`,
    ),
    ...[...names.keys()]
      .filter((index) => names[index] === "")
      .map((index) => `${at}.imagePullSecrets[${index}].name: invalid empty name ""`),
    ...fractionalByteWarnings(spec.overhead, BYTES, `${at}.overhead`),
    ...seccompWarnings(spec, annotations, root),
    ...containers.flatMap(([fieldPath, container]) => [
      ...seccompWarnings(container, annotations, root, container.name),
      // A pod got its warnings before the annotations were copied to the fields.
      ...(field === "" ? [] : appArmorWarnings(container, spec, annotations, root)),
      ...fractionalBytes(container, fieldPath),
      ...shadowedEnvWarnings(container, fieldPath),
    ]),
    ...portWarnings(containers),
    ...(graceSeconds < 0
      ? [
          `${at}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`,
        ]
      : []),
    ...nullSelectorWarnings(spec, at),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((ip, index) =>
      ipWarnings(ip, `${at}.dnsConfig.nameservers[${index}]`),
    ),
    ...(spec.hostAliases ?? []).flatMap(({ ip = "" }, index) =>
      ipWarnings(ip, `${at}.hostAliases[${index}].ip`),
    ),
  ];
}

/**
 * Returns warnings about a workload's template when it is created or its spec has changed, but not
 * if controllers write it.
 */
export function workloadWarnings(
  object: KubeObject,
  old: KubeObject | undefined,
  template: PodTemplateSpec | undefined,
  field = "spec.template",
): string[] {
  const isSame = old !== undefined && old.metadata.generation === object.metadata.generation;
  return isSame || !template ? [] : podTemplateWarnings(template, field);
}

/** Maps each name to its first index. */
const firstIndexes = (names: readonly string[]): Map<string, number> =>
  new Map(names.map((name, index) => [name, index] as const).reverse());

function warnAboutDuplicates(names: readonly string[], text: (index: number) => string): string[] {
  const first = firstIndexes(names);
  const warnings: string[] = [];
  for (const [index, name] of names.entries()) {
    if (first.get(name) !== index) warnings.push(`${text(index)} ${JSON.stringify(name)}`);
  }
  return warnings;
}

/**
 * Warns about affinity terms without a selector. Such a term matches no pod, although many users
 * expect it to match all pods.
 */
function nullSelectorWarnings({ affinity }: PodSpec, at: string): string[] {
  const terms = (["podAffinity", "podAntiAffinity"] as const).flatMap((kind) => [
    ...(affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map(
      (term, index) =>
        [
          `affinity.${kind}.requiredDuringSchedulingIgnoredDuringExecution[${index}]`,
          term,
        ] as const,
    ),
    ...(affinity?.[kind]?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }, index) =>
        [
          `affinity.${kind}.preferredDuringSchedulingIgnoredDuringExecution[${index}].podAffinityTerm`,
          podAffinityTerm,
        ] as const,
    ),
  ]);
  return terms
    .filter(([, { labelSelector }]) => !labelSelector)
    .map(([field]) => nullSelector(`${at}.${field}`));
}

const BYTES = ["memory", "ephemeral-storage"];
const fractionalBytes = ({ resources }: Container, fieldPath: string): string[] =>
  BYTES.flatMap((name) =>
    (["limits", "requests"] as const).flatMap((kind) =>
      fractionalByteWarnings(resources?.[kind], [name], `${fieldPath}.resources.${kind}`),
    ),
  );

/**
 * Warns about environment variables that hide an earlier one. The last of two variables with the
 * same name counts, which is only useful if it refers to the first: PATH=/x:$(PATH).
 */
function shadowedEnvWarnings({ env = [] }: Container, fieldPath: string): string[] {
  const first = firstIndexes(env.map(({ name }) => name));
  const warnings: string[] = [];
  for (const [index, { name, value = "", valueFrom }] of env.entries()) {
    if (first.get(name) === index) continue;
    const reference = `$(${name})`;
    if (!valueFrom && value !== reference && value.includes(reference)) continue;
    warnings.push(
      `${fieldPath}.env[${index}]: hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`,
    );
  }
  return warnings;
}
