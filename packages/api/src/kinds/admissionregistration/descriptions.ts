export default `
ValidatingWebhookConfiguration: Admission webhooks that can reject requests.
  webhooks: The webhooks.
MutatingWebhookConfiguration: Admission webhooks that can mutate or reject requests.
  webhooks: The webhooks.
ValidatingWebhook: An admission webhook and the requests it matches.
  name: Qualified name, such as check.example.com.
  clientConfig: Webhook endpoint.
  rules: Requests that are sent to the webhook.
  failurePolicy: If the call fails: Fail rejects the request, Ignore admits it. Default: Fail.
  matchPolicy: Exact, or Equivalent to match other API versions too. Default: Equivalent.
  objectSelector: Label selector; the old or new object must match.
  sideEffects: Side effects of a call: None or NoneOnDryRun.
  timeoutSeconds: Call timeout in seconds. Default: 10.
  admissionReviewVersions: Supported AdmissionReview versions, preferred first.
  matchConditions: CEL expressions that must all be true to call the webhook.
MutatingWebhook = ValidatingWebhook: An admission webhook and the requests it matches.
  reinvocationPolicy: Whether it is called again after later mutations: Never or IfNeeded. Default: Never.
RuleWithOperations: Matches requests by operation and resource.
  operations: CREATE, UPDATE, DELETE, CONNECT, or * for all.
  apiGroups: Groups of the resources; * for all.
  apiVersions: Versions of the resources; * for all.
  resources: The resources, such as pods or pods/*; * for all.
  scope: Cluster, Namespaced or *. Default: *.
NamedRuleWithOperations = RuleWithOperations: Matches requests by operation and resource.
  resourceNames: Restricts the rule to these names.
MatchCondition: An expression that must be true.
  name: Name of the condition.
  expression: CEL over object, oldObject, request and authorizer.
ValidatingAdmissionPolicy: CEL rules that validate requests at admission.
ValidatingAdmissionPolicySpec: The rules.
  paramKind: Kind of the parameter objects.
  matchConstraints: Requests that the policy validates.
  validations: The rules.
  failurePolicy: Error handling: Fail or Ignore. Default: Fail.
  auditAnnotations: Annotations for the audit event.
  matchConditions: CEL expressions that must all be true to evaluate the policy.
  variables: Named expressions for use in other expressions.
ValidatingAdmissionPolicyStatus: Status reported by the control plane.
  typeChecking: Type checking results.
TypeChecking: Type checking results.
  expressionWarnings: The warnings.
ExpressionWarning: A warning about an expression.
  fieldRef: Path of the expression.
  warning: The warning text.
Validation: A rule.
  expression: CEL expression that is true for a valid request.
  message: Message if validation fails.
  reason: Status reason: Unauthorized, Forbidden, Invalid or RequestEntityTooLarge.
  messageExpression: CEL expression for the message.
AuditAnnotation: An audit event annotation.
  key: Its key.
  valueExpression: CEL for its value.
Variable: An expression with a name.
  name: Name, referenced as variables.name.
ParamKind: Kind of the parameter objects.
  apiVersion: Group and version of the kind.
  kind: The kind.
ValidatingAdmissionPolicyBinding: Binds a policy to resources and parameters.
ValidatingAdmissionPolicyBindingSpec: The policy, its scope and its parameters.
  policyName: The policy.
  paramRef: The parameter objects.
  matchResources: Narrows the requests that the policy matches.
  validationActions: Actions on a failed validation: Deny, Warn, Audit.
MutatingAdmissionPolicy: CEL mutations applied to objects at admission.
MutatingAdmissionPolicySpec: The mutations.
  paramKind: Kind of the parameter objects.
  matchConstraints: Requests that the policy mutates.
  variables: Named expressions for use in other expressions.
  mutations: The mutations, in order.
  failurePolicy: Error handling: Fail or Ignore. Default: Fail.
  matchConditions: CEL expressions that must all be true to apply a mutation.
  reinvocationPolicy: Whether the policy runs again after later mutations: Never or IfNeeded.
Mutation: A mutation.
  patchType: ApplyConfiguration or JSONPatch.
  applyConfiguration: Fields to merge in, as in server-side apply.
  jsonPatch: JSON patch operations.
ApplyConfiguration: Fields to apply to an object.
  expression: CEL for the fields, such as Object{spec: Object.spec{replicas: 3}}.
JSONPatch: A JSON patch.
  expression: CEL for a list of JSONPatch{op, path, from, value}.
MutatingAdmissionPolicyBinding: Binds a policy to resources and parameters.
MutatingAdmissionPolicyBindingSpec: The policy, its scope and its parameters.
  policyName: The policy.
  paramRef: The parameter objects.
  matchResources: Narrows the requests that the policy matches.
ParamRef: Reference to parameter objects.
  name: Name of the object.
  namespace: Namespace of the parameters. Default: that of the request.
  selector: Label selector, instead of a name.
  parameterNotFoundAction: If no parameters are found: Allow or Deny.
MatchResources: Criteria that match requests.
  objectSelector: Label selector; the old or new object must match.
  resourceRules: Requests to include.
  excludeResourceRules: Requests to exclude.
  matchPolicy: Exact, or Equivalent to match other API versions too. Default: Equivalent.
`;
