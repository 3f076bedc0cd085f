/** Formats a count with its verb, such as "1 write was" or "2 writes were". */
export const countWas = (count: number, noun: string): string =>
  count === 1 ? `1 ${noun} was` : `${count} ${noun}s were`;

/** Formats a loss, such as "443 of 570 acknowledged writes were lost". */
export const formatLost = (lost: number, acknowledged: number, noun: string): string =>
  `${lost} of ${acknowledged} acknowledged ${noun}${acknowledged === 1 ? "" : "s"} ${lost === 1 ? "was" : "were"} lost`;

/** Formats a count such as "3 dequeues with an unknown outcome". */
export const countUnknown = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"} with an unknown outcome`;

const VALUES_SHOWN = 5;

/** Formats a message such as "2 values were read that no client wrote: 7, 9". */
export function neverWritten(values: readonly unknown[]): string {
  const shown = [...values.slice(0, VALUES_SHOWN), ...(values.length > VALUES_SHOWN ? ["…"] : [])];
  return `${countWas(values.length, "value")} read that no client wrote: ${shown.join(", ")}`;
}
