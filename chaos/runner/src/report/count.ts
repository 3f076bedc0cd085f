/** Formats a count with its noun, such as "1 pod" or "2 pods". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;
