export default `
Role: Permissions within a namespace.
ClusterRole: Permissions that can be granted cluster-wide, or in a namespace by a RoleBinding.
  aggregationRule: Aggregates the rules of other ClusterRoles, selected by label.
AggregationRule: Selects ClusterRoles to aggregate.
  clusterRoleSelectors: Label selectors, ORed.
PolicyRule: Allows verbs on resources. There are no deny rules.
  verbs: Allowed verbs, such as get, list, create; * for all.
  apiGroups: Groups of the resources; "" for the core group, * for all.
  resources: The resources, such as pods or pods/log; * for all.
  resourceNames: Restricts the rule to these names.
  nonResourceURLs: Non-resource URLs, such as /healthz/*.
RoleBinding: Grants a role to users, groups and service accounts in its namespace.
  subjects: Subjects that are granted the role.
  roleRef: The role. Immutable.
ClusterRoleBinding: Grants a ClusterRole to users, groups and service accounts cluster-wide.
  subjects: Subjects that are granted the role.
  roleRef: The role. Immutable.
RoleRef: A role.
  kind: Role or ClusterRole.
Subject: An identity that is granted a role.
  kind: User, Group or ServiceAccount.
`;
