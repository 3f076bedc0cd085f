import { quantityMilliValue, type ResourceList } from "../quantity.ts";

/**
 * Warns about quantities such as "100m" of memory, a tenth of a byte, which nearly always means
 * 100Mi.
 */
export function fractionalByteWarnings(
  amounts: ResourceList | undefined,
  names: readonly string[],
  field: string,
): string[] {
  return names
    .filter((name) => quantityMilliValue(amounts?.[name]) % 1000 !== 0)
    .map(
      (name) =>
        `${field}[${name}]: fractional byte value ${JSON.stringify(amounts?.[name])} is invalid, must be an integer`,
    );
}
