import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "@flotilla/api";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import type { FaultKind } from "@flotilla/chaos-experiment";
import { FAULT_KINDS } from "@flotilla/chaos-experiment";
import { GROUP } from "./types.ts";

/**
 * The controller acts as a cluster administrator, so the API server must check that the author of
 * an object may do what it describes. Chaos Mesh has a webhook that sends a SubjectAccessReview for
 * each target namespace. This policy calls the same authorizer from CEL, so it also works while the
 * controller is down. An author needs these permissions:
 *
 *   a fault that selects pods         create that kind of fault in each namespace of its selectors
 *   any other fault (nodes, cloud)    create that kind of fault cluster-wide
 *   HTTPChaos with `tls`              get that Secret
 *   a Task                            create pods in the object's namespace
 *
 * Faults and Tasks inside a Schedule, Workflow or WorkflowNode count as if the author had created
 * them directly.
 * Writing the status of such an object needs the same permissions.
 */
const NAME = "authorization.chaos-mesh.org";

/**
 * The maximum number of permissions that an object may need. A policy's cost budget allows 28
 * authorization checks and an expression's allows two, so each permission has its own validation.
 */
const MAX_PERMISSIONS = 20;

const getProperties = (schema: JsonSchema | undefined) =>
  (schema?.["properties"] ?? {}) as Record<string, JsonSchema>;

/**
 * Returns a CEL expression for a permission, as a list of verb, API group, resource, namespace and
 * name. An empty namespace means cluster-wide.
 */
const permission = (
  verb: string,
  group: string,
  resource: string,
  namespace: string,
  name = "''",
): string => `['${verb}', '${group}', '${resource}', string(${namespace}), string(${name})]`;

/**
 * Returns CEL for the namespaces in which a selector finds pods. It must agree with `getNamespaces`
 * in chaos/experiment/src/kinds/selector.ts.
 */
const buildNamespacesExpression = (selector: string): string =>
  `(has(${selector}.pods) && size(${selector}.pods) > 0 ? ${selector}.pods.map(name, name)` +
  ` : has(${selector}.namespaces) && size(${selector}.namespaces) > 0 ? ${selector}.namespaces : [request.namespace])`;

/** Returns a CEL expression for the specs of all faults of one kind in the object. */
const buildSpecsExpression = ({ name, field }: FaultKind<unknown>): string =>
  `(request.kind.kind == '${name}' ? [object.spec] : variables.holders.filter(h, has(h.${field})).map(h, h.${field}))`;

/** Returns a CEL expression for the permissions that the faults of one kind need. */
function buildPermissionsExpression(kind: FaultKind<unknown>): string {
  const { selector, target } = getProperties(kind.schema);
  const namespaces = selector ? [buildNamespacesExpression("spec.selector")] : ["['']"];
  if (getProperties(target)["selector"]) {
    namespaces.push(
      `(has(spec.target) ? ${buildNamespacesExpression("spec.target.selector")} : [])`,
    );
  }
  const create = permission("create", GROUP, kind.name.toLowerCase(), "targetNamespace");
  return `${buildSpecsExpression(kind)}.map(spec, ${namespaces.join(" + ")}).flatten().distinct().map(targetNamespace, ${create})`;
}

const getSecret = permission(
  "get",
  "",
  "secrets",
  "spec.tls.secretNamespace",
  "spec.tls.secretName",
);
const withSecrets = FAULT_KINDS.filter(({ schema }) => getProperties(schema)["tls"]);
const clusterWide = (resource: string, verb = "create") =>
  `authorizer.group('${GROUP}').resource(${resource}).check('${verb}').allowed()`;

const VARIABLES: Record<string, string> = {
  steps:
    "request.kind.kind == 'Workflow' ? object.spec.templates : request.kind.kind == 'WorkflowNode' ? [object.spec]" +
    " : request.kind.kind == 'Schedule' && has(object.spec.workflow) ? object.spec.workflow.templates : []",
  // Everything that can have a field such as `podChaos`.
  holders:
    "variables.steps + variables.steps.filter(step, has(step.schedule)).map(step, step.schedule)" +
    " + (request.kind.kind == 'Schedule' ? [object.spec] : [])",
  forFaults: FAULT_KINDS.map(buildPermissionsExpression).join(" + "),
  forSecrets: `(${withSecrets.map(buildSpecsExpression).join(" + ")}).filter(spec, has(spec.tls)).map(spec, ${getSecret}).distinct()`,
  forTasks: `variables.steps.exists(step, has(step.task)) ? [${permission("create", "", "pods", "request.namespace")}] : []`,
  // Cluster-wide permissions cover any number of namespaces.
  needed:
    `variables.forTasks + variables.forSecrets + (${clusterWide("'*'")} ? []` +
    ` : ${clusterWide("request.resource.resource")} ? variables.forFaults.filter(p, p[2] != request.resource.resource)` +
    " : variables.forFaults)",
};

function buildValidation(index: number) {
  const [verb, group, resource, namespace, name] = [0, 1, 2, 3, 4].map(
    (part) => `variables.needed[${index}][${part}]`,
  );
  const check = `authorizer.group(${group}).resource(${resource}).namespace(${namespace}).name(${name}).check(${verb})`;
  const scope = `(${namespace} == '' ? 'at the cluster scope' : 'in the namespace "' + ${namespace} + '"')`;
  return {
    expression: `size(variables.needed) <= ${index} || ${check}.allowed()`,
    reason: "Forbidden",
    message: "the user lacks a permission for the targets of this object",
    messageExpression: `'User "%s" cannot %s resource "%s" %s'.format([request.userInfo.username, ${verb}, ${resource}, ${scope}])`,
  };
}

/**
 * Annotations pause and resume a fault, the status lists its targets, and labels tie a WorkflowNode
 * to its Workflow.
 */
const CHANGES = ["spec", "status", "metadata.?annotations", "metadata.?labels"].map(
  (path) => `object.?${path} != oldObject.?${path}`,
);
const CHANGES_BEHAVIOR = `request.operation == 'CREATE' || request.operation == 'UPDATE' && (${CHANGES.join(" || ")})`;

export const AUTHORIZATION_POLICY: ValidatingAdmissionPolicy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: NAME },
  spec: {
    failurePolicy: "Fail",
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: [GROUP],
          apiVersions: ["*"],
          operations: ["CREATE", "UPDATE"],
          resources: ["*/*"],
        },
      ],
    },
    // The garbage collector must be able to remove finalizers and owner references.
    matchConditions: [{ name: "changes-behavior", expression: CHANGES_BEHAVIOR }],
    variables: Object.entries(VARIABLES).map(([name, expression]) => ({ name, expression })),
    validations: [
      {
        expression: `size(variables.needed) <= ${MAX_PERMISSIONS}`,
        reason: "Forbidden",
        message: `the object needs more than ${MAX_PERMISSIONS} separate permissions; split it, or get cluster-wide ones for ${GROUP}`,
      },
      ...Array.from({ length: MAX_PERMISSIONS }, (_, index) => buildValidation(index)),
    ],
  },
};

/**
 * WorkflowNodes record a Workflow's progress. Anyone who can create, update or delete one can make
 * the controller rerun any template of that Workflow, and the WorkflowNode doesn't show what those
 * templates do. So namespaced permissions aren't enough. The garbage collector and the namespace
 * controller may delete everything cluster-wide, which lets them delete WorkflowNodes and change
 * their owner references.
 */
const WORKFLOW_NODE_POLICY: ValidatingAdmissionPolicy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: `workflownodes.${NAME}` },
  spec: {
    failurePolicy: "Fail",
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: [GROUP],
          apiVersions: ["*"],
          operations: ["CREATE", "UPDATE", "DELETE"],
          resources: ["workflownodes", "workflownodes/status"],
        },
      ],
    },
    validations: [
      {
        expression: `(${CHANGES_BEHAVIOR}) ? ${clusterWide("'*'")} : ${clusterWide("'*'", "delete")}`,
        reason: "Forbidden",
        message: `writing WorkflowNodes needs cluster-wide permissions for all of ${GROUP}; abort or delete the Workflow instead`,
      },
    ],
  },
};

export const POLICIES: readonly ValidatingAdmissionPolicy[] = [
  AUTHORIZATION_POLICY,
  WORKFLOW_NODE_POLICY,
];

/** Builds the binding that enforces the policy with this name. */
export const buildPolicyBinding = (name: string): ValidatingAdmissionPolicyBinding => ({
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingAdmissionPolicyBinding",
  metadata: { name },
  spec: { policyName: name, validationActions: ["Deny"] },
});
