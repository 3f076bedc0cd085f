/** A request of the cost fuzzer. */
export interface Request {
  method: string;
  uri: string;
  contentType?: string;
  accept?: string;
  body?: string | Uint8Array;
}

/**
 * Returns requests of about this size. Only the last is measured; the others create the objects
 * that it needs.
 */
export type Build = (sizeBytes: number) => Request[];

/** One pattern of hostile input, at any size. */
export interface Input {
  name: string;
  build: Build;
}

export const MEDIA = {
  json: "application/json",
  yaml: "application/yaml",
  protobuf: "application/vnd.kubernetes.protobuf",
  apply: "application/apply-patch+yaml",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  jsonPatch: "application/json-patch+json",
};

export const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: Math.max(1, Math.floor(count)) }, (_, index) => make(index));

/** Returns a short name that is valid almost everywhere, and different for each index. */
export const generateName = (index: number): string => `k${index.toString(36)}`;

export const buildMap = (
  count: number,
  value: (index: number) => unknown,
): Record<string, unknown> =>
  Object.fromEntries(times(count, (index) => [generateName(index), value(index)]));

/** Repeats the unit until it has about this size. */
export const pump = (unit: string, sizeBytes: number): string =>
  unit.repeat(Math.max(1, sizeBytes / unit.length));
