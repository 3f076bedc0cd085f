import type { PodSpec } from "@flotilla/api";

type Toleration = NonNullable<PodSpec["tolerations"]>[number];

/**
 * Maximum number of tolerations that are compared with each other. Merging is quadratic, so longer
 * lists are only deduplicated.
 */
const MAX_COMPARED = 500;

/** Merges two lists, dropping each toleration that another one subsumes. */
export function mergeTolerations(
  first: readonly Toleration[],
  second: readonly Toleration[],
): Toleration[] {
  const byText = new Map([...first, ...second].map((one) => [getTolerationKey(one), { ...one }]));
  const all = [...byText.values()];
  if (all.length > MAX_COMPARED) return all;
  const kept: Toleration[] = [];
  for (const [index, one] of all.entries()) {
    if (![...kept, ...all.slice(index + 1)].some((other) => isSuperset(other, one))) kept.push(one);
  }
  return kept;
}

const getTolerationKey = ({
  key = "",
  operator = "",
  value = "",
  effect = "",
  tolerationSeconds,
}: Toleration): string => JSON.stringify([key, operator, value, effect, String(tolerationSeconds)]);

/** Returns whether `wide` tolerates every taint that `narrow` does, and for at least as long. */
function isSuperset(wide: Toleration, narrow: Toleration): boolean {
  const anyValue = wide.operator === "Exists";
  if ((wide.key ?? "") !== (narrow.key ?? "") && !(anyValue && !wide.key)) return false;
  if (wide.effect && wide.effect !== narrow.effect) return false;
  if (
    wide.effect === "NoExecute" &&
    (narrow.tolerationSeconds ?? Infinity) > (wide.tolerationSeconds ?? Infinity)
  ) {
    return false;
  }
  if (anyValue) return true;
  return (
    (wide.operator || "Equal") === "Equal" &&
    narrow.operator === "Equal" &&
    (wide.value ?? "") === (narrow.value ?? "")
  );
}
