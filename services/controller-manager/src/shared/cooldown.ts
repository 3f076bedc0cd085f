/**
 * The number of objects from which the cooldown applies. With fewer objects, a reconciliation is
 * too cheap to be worth delaying.
 */
const MIN_OBJECTS = 20;
const MS_PER_OBJECT = 3;
const MAX_MS = 1_000;

/**
 * Returns the cooldown after a reconciliation whose cost grows with the number of pods or nodes.
 * While these start, each of them would otherwise cause another one, and the total cost would be
 * quadratic.
 */
export const cooldownForMs = (objects: number): number =>
  objects < MIN_OBJECTS ? 0 : Math.min(objects * MS_PER_OBJECT, MAX_MS);
