export interface AllowedDifference {
  /** The label in the differential fuzzer's summary. */
  name: string;
  /**
   * Matches a line of `differences` in compare.ts. Unset if the lines alone can't identify this
   * kind of difference.
   */
  difference?: RegExp;
  why: string;
}

/**
 * Upstream's descriptions may not be copied, so all tables differ in them. The differential fuzzer
 * counts these responses separately.
 */
export const DESCRIPTIONS = "descriptions of table columns";

/** Upstream's server closes the connection without a response. Ours returns an error. */
export const CRASHES = "requests that make upstream's server panic";

/**
 * Upstream's responses depend on timing and cache state. The differential fuzzer detects this by
 * rerunning the case.
 */
export const NONDETERMINISTIC = "answers that upstream also gives when the case is repeated";

/**
 * Intentional differences, with their reasons. The differential fuzzer counts them, but does not
 * report them.
 */
export const ALLOWED: readonly AllowedDifference[] = [
  {
    name: DESCRIPTIONS,
    difference: /columnDefinitions\[\d+\]\.description: /,
    why: "descriptions are in our own words",
  },
  {
    name: CRASHES,
    difference: /^\.body: theirs="no answer"/,
    why: "our server says what is wrong with the object",
  },
  {
    name: NONDETERMINISTIC,
    why: "our answer is one of those that upstream gives to the same requests",
  },
  {
    name: "a last update of pods that are removed",
    // Other changes of the pod may come first. The update in question is the last one before the
    // pod is deleted.
    difference:
      /^\.body: theirs=\[.*\{"type":"MODIFIED","object":\{"kind":"Pod"(?:(?!"type":"[A-Z]+",").)*"deletionGracePeriodSeconds":0(?:(?!"type":"[A-Z]+",").)*\},\{"type":"DELETED".* ours=.*\{"type":"DELETED"/s,
    why: "upstream first stores that the grace period is 0. We save this write, and watchers find the same in the last event",
  },
  {
    name: "warnings about what Flotilla lacks",
    difference: /^\.warning: theirs="(.*)" ours="\1(?:, )?299 - [^ ]+ Flotilla's/,
    why: "users should hear at once that our kube-proxy doesn't forward SCTP",
  },
];
