import { type Explanation, refOf } from "@flotilla/explain";

/** The output of `flotilla why -o json`, which the dashboard also shows. */
export const toJson = ({ about, weight, text, evidence, alike, next }: Explanation) => ({
  object: refOf(about),
  namespace: about.metadata.namespace,
  weight,
  text,
  evidence,
  alike,
  next,
});
