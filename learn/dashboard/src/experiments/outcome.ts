export interface Outcome {
  name: string;
  /** The verdict, such as "passed" or "failed", or undefined while the experiment runs. */
  verdict?: string;
  /** The report's file name. */
  report?: string;
}

/**
 * Reads what `flotilla chaos run` prints: a line "NAME: DESCRIPTION" first, and at the end the
 * verdict and the path of the report.
 */
export function parseOutcome(text: string): Outcome {
  const verdict = /^(PASSED|FAILED|INCONCLUSIVE|ABORTED)(?:$|: )/m.exec(text)?.[1]?.toLowerCase();
  const report = /^Report: .*?([^/\n]+)$/m.exec(text)?.[1];
  return {
    name: text.replace(/[:\n].*/s, ""),
    ...(verdict && { verdict }),
    ...(report && { report }),
  };
}
