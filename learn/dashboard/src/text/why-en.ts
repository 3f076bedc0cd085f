/**
 * The strings of the explanation panel. The explanations themselves come from the server in both
 * languages.
 */
export const whyEn = {
  title: "Why?",
  cluster: "What is wrong?",
  nothing: "No problems found in this object, its conditions or its events.",
  healthy: "No problems found in the cluster's objects or their events.",
  similarCount: (count: number) => `(Also applies to ${count} more.)`,
  owners: "Field managers",
  evidence: { condition: "condition", event: "event", field: "field", manager: "managed by" },
};
