/** With fewer objects, a reconciliation is too cheap to be worth delaying. */
const OBJECTS_MIN = 20;
const MS_PER_OBJECT = 3;
const MS_MAX = 1_000;

/**
 * Returns the cooldown after a reconciliation whose cost grows with the number of pods or nodes. While these start, each of them would
 * otherwise cause another one, and the total cost would be quadratic. Upstream gets this batching from its clients' rate limits.
 */
export const cooldownFor_ms = (objects: number): number => (objects < OBJECTS_MIN ? 0 : Math.min(objects * MS_PER_OBJECT, MS_MAX));
