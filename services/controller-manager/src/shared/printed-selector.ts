import type { LabelSelector } from "@flotilla/api";

/** Formats a LabelSelector like Go, so that users find the same message as upstream's. */
export function printedSelector({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector): string {
  const labels = Object.entries(matchLabels).map(([name, value]) => `${name}: ${value},`);
  const requirements = matchExpressions.map(
    ({ key, operator, values = [] }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`,
  );
  const expressions = `[]LabelSelectorRequirement{${requirements.join("")}}`;
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:${expressions},}`;
}
