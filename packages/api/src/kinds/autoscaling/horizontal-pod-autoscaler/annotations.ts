const PREFIX = "autoscaling.alpha.kubernetes.io/";
/** Annotations in which autoscaling/v1 keeps the values that it has no fields for. */
export const ANNOTATIONS = {
  metrics: `${PREFIX}metrics`,
  currentMetrics: `${PREFIX}current-metrics`,
  conditions: `${PREFIX}conditions`,
  behavior: `${PREFIX}behavior`,
} as const;

/**
 * Upstream reserves these two annotations for version v1 as well, but neither reads nor writes
 * them.
 */
export const UNUSED_ANNOTATIONS = [`${PREFIX}scale-down-tolerance`, `${PREFIX}scale-up-tolerance`];

/** Objects in version v2 have none of these. */
export const ALL_ANNOTATIONS = [...Object.values(ANNOTATIONS), ...UNUSED_ANNOTATIONS];
