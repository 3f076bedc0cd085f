/**
 * Totals since startup. They are plain numbers, because a metrics library would slow down every
 * connection.
 */
export interface Counts {
  /** TCP connections accepted. */
  connections: number;
  /** TCP connections that no endpoint accepted. */
  refused: number;
  /** UDP flows opened. */
  flows: number;
}

export const newCounts = (): Counts => ({ connections: 0, refused: 0, flows: 0 });
