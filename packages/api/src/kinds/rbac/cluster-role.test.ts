import { rejects } from "../testing/causes.ts";

rejects("ClusterRole", [
  [
    { aggregationRule: {} },
    [
      "aggregationRule.clusterRoleSelectors: Required value: at least one clusterRoleSelector required if aggregationRule is non-nil",
    ],
  ],
]);
