const SUFFIX: Record<string, number> = {
  "": 1,
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Converts a resource.Quantity to a number. Returns NaN if it is malformed. */
export function quantity(text: string | number | undefined): number {
  if (text === undefined) return 0;
  const [, digits, suffix] =
    /^([+-]?\d*\.?\d+(?:[eE][+-]?\d+)?)([a-zA-Z]{0,2})$/.exec(String(text)) ?? [];
  const factor = suffix === undefined ? undefined : SUFFIX[suffix];
  return factor === undefined ? Number.NaN : Number(digits) * factor;
}

/** Converts an amount of CPU to thousandths of a core, rounded up as by Quantity.MilliValue. */
export const milliCpu = (text: string | undefined): number =>
  Math.ceil(Math.round(quantity(text) * 1e6) / 1e3);

/** Converts an amount to bytes, rounded up. */
export const bytes = (text: string | undefined): number => Math.ceil(quantity(text));

/**
 * Returns whether a resource is an extended resource, such as nvidia.com/gpu. Device plugins or
 * users add these to a node.
 */
export const isExtendedResource = (name: string): boolean =>
  name.includes("/") && !name.includes("kubernetes.io/");
