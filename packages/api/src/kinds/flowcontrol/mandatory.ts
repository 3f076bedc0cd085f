/**
 * The mandatory, immutable flowcontrol.apiserver.k8s.io objects of every cluster (upstream:
 * apis/flowcontrol/bootstrap).
 */

const group = (name: string) => ({ kind: "Group" as const, group: { name } });
const ALL = ["*"];

/** Returns a rule that matches every request of the given subjects. */
export const matchAllRule = <S>(...subjects: S[]) => ({
  subjects,
  resourceRules: [
    { verbs: ALL, apiGroups: ALL, resources: ALL, clusterScope: true, namespaces: ALL },
  ],
  nonResourceRules: [{ verbs: ALL, nonResourceURLs: ALL }],
});

export const MANDATORY_LEVELS = [
  {
    metadata: { name: "exempt" },
    spec: { type: "Exempt" as const, exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } },
  },
  {
    metadata: { name: "catch-all" },
    spec: {
      type: "Limited" as const,
      limited: {
        nominalConcurrencyShares: 5,
        lendablePercent: 0,
        limitResponse: { type: "Reject" as const },
      },
    },
  },
];

export const MANDATORY_SCHEMAS = [
  {
    metadata: { name: "exempt" },
    spec: {
      priorityLevelConfiguration: { name: "exempt" },
      matchingPrecedence: 1,
      rules: [matchAllRule(group("system:masters"))],
    },
  },
  {
    metadata: { name: "catch-all" },
    spec: {
      priorityLevelConfiguration: { name: "catch-all" },
      matchingPrecedence: 10_000,
      distinguisherMethod: { type: "ByUser" as const },
      rules: [matchAllRule(group("system:unauthenticated"), group("system:authenticated"))],
    },
  },
];
