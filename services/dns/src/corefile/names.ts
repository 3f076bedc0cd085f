/** Lowercases a name and strips its trailing dot. The root is "". */
export const normalize = (name: string): string => name.toLowerCase().replace(/\.$/, "");

/** Returns whether a name is a zone or below it. Both must be normalized. */
export const isWithin = (name: string, zone: string): boolean =>
  zone === "" || name === zone || name.endsWith(`.${zone}`);
