export default `
FlowSchema: Classifies API requests into priority levels.
FlowSchemaSpec: Matching rules and priority level.
  priorityLevelConfiguration: The priority level.
  matchingPrecedence: The matching FlowSchema with the lowest value applies. Default: 1000.
  distinguisherMethod: How requests are divided into flows.
FlowSchemaStatus: Status reported by the control plane.
FlowSchemaCondition: A condition, such as Dangling.
FlowDistinguisherMethod: How requests are divided into flows.
  type: ByUser or ByNamespace.
PriorityLevelConfigurationReference: A priority level.
PolicyRulesWithSubjects: Matches requests by subject and action.
  subjects: Subjects to match.
  resourceRules: Requests for resources.
  nonResourceRules: Non-resource requests.
Subject: The sender of a request.
  kind: User, Group or ServiceAccount.
  user: The user.
  group: The group.
  serviceAccount: The service account.
UserSubject: A user; * for all.
GroupSubject: A group; * for all.
ServiceAccountSubject: A service account; * for all of the namespace.
ResourcePolicyRule: Requests for resources.
  verbs: Verbs to match; * for all.
  apiGroups: Groups of the resources; * for all.
  resources: The resources; * for all.
  clusterScope: Whether requests without a namespace match.
  namespaces: Namespaces of the requests; * for all.
NonResourcePolicyRule: Matches non-resource requests.
  verbs: HTTP methods; * for all.
  nonResourceURLs: The paths; * for all.
PriorityLevelConfiguration: A priority level: a share of the API server's concurrency.
PriorityLevelConfigurationSpec: Concurrency settings.
  type: Exempt from limits, or Limited.
  limited: Settings for Limited.
  exempt: Settings for Exempt.
PriorityLevelConfigurationStatus: Status reported by the control plane.
PriorityLevelConfigurationCondition: A status condition.
LimitedPriorityLevelConfiguration: Concurrency limits of a level.
  nominalConcurrencyShares: Share of the server's concurrency, relative to other levels. Default: 30.
  limitResponse: Handling of requests over the limit.
  lendablePercent: Percentage of its seats that other levels can borrow. Default: 0.
  borrowingLimitPercent: Borrowing limit, as a percentage of its seats.
ExemptPriorityLevelConfiguration: A level without limits.
  nominalConcurrencyShares: Concurrency share reserved for this level. Default: 0.
  lendablePercent: Percentage of its seats that other levels can borrow. Default: 0.
LimitResponse: Handling of requests over the limit.
  type: Queue or Reject.
  queuing: Settings for Queue.
QueuingConfiguration: Queuing parameters.
  queues: Number of queues. Default: 64.
  handSize: Queues per flow in shuffle sharding. Default: 8.
  queueLengthLimit: Maximum requests per queue. Default: 50.
`;
