import { type Explanation, refOf } from "@flotilla/explain";

/** The form of `flotilla why -o json`, which the live page shows, too. */
export const toJson = ({ about, weight, text, evidence, alike, next }: Explanation) => ({
  object: refOf(about),
  namespace: about.metadata.namespace,
  weight,
  text,
  evidence,
  alike,
  next,
});
