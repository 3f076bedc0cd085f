import { type Explanation, formatRef } from "@flotilla/explain";

/** Returns the output of `flotilla why -o json`, which the dashboard also shows. */
export const toJson = ({ about, severity, text, evidence, similarCount, next }: Explanation) => ({
  object: formatRef(about),
  namespace: about.metadata.namespace,
  severity,
  text,
  evidence,
  similarCount,
  next,
});
