export default `
SubjectAccessReview: Checks whether a user is authorized for an action.
LocalSubjectAccessReview: Checks a user's authorization in one namespace.
SelfSubjectAccessReview: Checks whether the caller is authorized for an action.
SubjectAccessReviewSpec: The user and the action.
  resourceAttributes: A request for a resource.
  nonResourceAttributes: A non-resource request.
  user: The user.
  uid: Identifier of the user.
SelfSubjectAccessReviewSpec = SubjectAccessReviewSpec: The action.
SubjectAccessReviewStatus: The result.
  allowed: Whether it is allowed.
  denied: Whether an authorizer explicitly denied it, rather than having no opinion.
  reason: Reason for the decision.
  evaluationError: Error during authorization, if any.
ResourceAttributes: A request for a resource.
  verb: API verb, such as get or create.
  group: Group of the resource.
  version: Version of the resource.
  resource: The resource.
  name: Name of the object; empty for all.
  namespace: Namespace of the object; empty for all.
  fieldSelector: Field selector of the request.
  labelSelector: Label selector of the request.
FieldSelectorAttributes: Field selector of a request.
  rawSelector: Serialized selector.
  requirements: Parsed selector.
LabelSelectorAttributes = FieldSelectorAttributes: Label selector of a request.
NonResourceAttributes: A request for a non-resource URL.
  verb: Lowercase HTTP method.
SelfSubjectRulesReview: Lists the caller's permissions in a namespace.
SelfSubjectRulesReviewSpec: The namespace to check.
  namespace: The namespace.
SubjectRulesReviewStatus: The result.
  resourceRules: Permissions on resources.
  nonResourceRules: Permissions on non-resource URLs.
  incomplete: Whether rules may be missing.
  evaluationError: Error during authorization, if any.
ResourceRule: Permissions on resources.
  verbs: Allowed verbs; * for all.
  apiGroups: Groups of the resources; * for all.
  resources: The resources; * for all.
  resourceNames: Restricts the rule to these names.
NonResourceRule: Permissions on non-resource URLs.
  verbs: HTTP methods; * for all.
  nonResourceURLs: URL paths; * for all, or as a suffix.
`;
