import { formatLabelSelector, type LabelSelector } from "@flotilla/api";

/** Formats a selector as a query parameter. An absent or empty selector becomes "". */
export function selectorQuery(selector: LabelSelector | undefined): string {
  const isEmpty =
    Object.keys(selector?.matchLabels ?? {}).length === 0 &&
    (selector?.matchExpressions ?? []).length === 0;
  return isEmpty ? "" : formatLabelSelector(selector);
}
