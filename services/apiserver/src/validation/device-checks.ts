/**
 * Checks for resource.k8s.io that go beyond the schema: selectors must compile as CEL, admin access
 * to devices requires a namespace label, and some fields of a claim's status need additional
 * permissions.
 */
import {
  type DeviceClass,
  type FieldError,
  FieldErrors,
  jsonEqual,
  type KubeObject,
  type Namespace,
  type ResourceClaim,
  type ResourceClaimTemplate,
  type ResourceDefinition,
  type UpdateStrategy,
} from "@flotilla/api";
import { compileDeviceSelector, deviceSelectorCost, reportProblem } from "@flotilla/kube-cel";
import type { Authorizer } from "../authz/authorizer.ts";
import { checkStatusAccess } from "./claim-status-access.ts";

type Selectors = DeviceClass["spec"]["selectors"];

const ADMIN_ACCESS = "resource.kubernetes.io/admin-access";

/** Upstream checks these fields before the selectors beside them, and all others after them. */
const BEFORE_SELECTORS = ["metadata", "name", "deviceClassName"];
/**
 * Each selector searches the errors so far, and a claim may have thousands of selectors. With this
 * many errors, the rest is skipped.
 */
const MAX_ERRORS = 100;
/** The scheduler runs a selector for every device, so its estimated cost is limited. */
const MAX_COST = 1_000_000;

export interface DeviceDeps {
  findNamespace(name: string): Namespace | undefined;
  authorize: Authorizer["authorize"];
}

/** Adds these checks to the kinds of resource.k8s.io. Other kinds are returned unchanged. */
export function withDeviceChecks(
  definition: ResourceDefinition,
  deps: DeviceDeps,
): ResourceDefinition {
  if (definition.group !== "resource.k8s.io") return definition;

  const isAdminIn = (namespace = "") =>
    deps.findNamespace(namespace)?.metadata.labels?.[ADMIN_ACCESS] === "true";
  const check = (object: KubeObject, errors: FieldErrors, { isNew }: { isNew: boolean }): void => {
    const { metadata, spec } = object as KubeObject & { spec?: object };
    // An update can't add admin access, because the requests of claims and templates are immutable.
    const isAdmin = () => !isNew || isAdminIn(metadata.namespace);
    const denied = new FieldErrors();
    checkSpec(definition.kind, spec, errors, denied, isAdmin);
    errors.append([...denied.list, ...errors.list.splice(0)]);
  };

  const { strategy, subresources } = definition;
  const statusChecks: UpdateStrategy["validateUpdate"] = (
    claim: ResourceClaim,
    old: ResourceClaim,
    errors,
    context,
  ) => {
    checkAdminResults(claim, old, () => isAdminIn(claim.metadata.namespace), errors);
    checkStatusAccess(deps.authorize, claim, old, errors, context);
  };

  return {
    ...definition,
    subresources: subresources.map((one) => ({
      ...one,
      strategy: withCheck(one.strategy, statusChecks),
    })),
    strategy: {
      ...strategy,
      validateCreate(object: KubeObject, errors: FieldErrors) {
        strategy.validateCreate?.(object, errors);
        check(object, errors, { isNew: true });
      },
      validateUpdate(object: KubeObject, old: KubeObject, errors: FieldErrors, context) {
        // An unchanged spec isn't checked again. Upstream is lenient here too: it compiles stored
        // selectors in a more permissive environment. A claim's spec is immutable.
        const isSame =
          definition.kind === "ResourceClaim" || jsonEqual(object["spec"], old["spec"]);
        if (!isSame) check(object, errors, { isNew: false });
        strategy.validateUpdate?.(object, old, errors, context);
      },
    } satisfies ResourceDefinition["strategy"],
  };
}

/**
 * Adds a check to a subresource's update strategy. Only claims have a subresource. Its checks run
 * before the checks of its own strategy.
 */
const withCheck = (
  strategy: UpdateStrategy | undefined,
  check: NonNullable<UpdateStrategy["validateUpdate"]>,
): UpdateStrategy => ({
  ...strategy,
  validateUpdate(object, old, errors, context) {
    check(object, old, errors, context);
    strategy?.validateUpdate?.(object, old, errors, context);
  },
});

/**
 * Validates the spec of a device class, claim or claim template. Upstream checks admin access
 * first, so those errors go to `denied`. They name the same field for templates as for claims.
 */
function checkSpec(
  kind: string,
  spec: object | undefined,
  errors: FieldErrors,
  denied: FieldErrors,
  isAdmin: () => boolean,
): void {
  if (kind === "DeviceClass") {
    checkSelectors((spec as DeviceClass["spec"] | undefined)?.selectors, "spec.selectors", errors);
  }
  const claim =
    kind === "ResourceClaimTemplate"
      ? (spec as ResourceClaimTemplate["spec"] | undefined)?.spec
      : spec;
  if (kind !== "ResourceClaim" && kind !== "ResourceClaimTemplate") return;
  const field = `${kind === "ResourceClaim" ? "spec" : "spec.spec"}.devices.requests`;
  const requests = (claim as ResourceClaim["spec"] | undefined)?.devices?.requests ?? [];
  requests.forEach(({ exactly, firstAvailable = [] }, index) => {
    const at = `${field}[${index}]`;
    if (exactly?.adminAccess && denied.empty && !isAdmin()) {
      denied.forbidden(`spec.devices.requests[${index}].adminAccess`, NOT_LABELED);
    }
    checkSelectors(exactly?.selectors, `${at}.exactly.selectors`, errors);
    firstAvailable.forEach(({ selectors }, i) => {
      checkSelectors(selectors, `${at}.firstAvailable[${i}].selectors`, errors);
    });
  });
}

const NOT_LABELED = `admin access to devices requires the \`${ADMIN_ACCESS}: true\` label on the containing namespace`;

function checkAdminResults(
  { status }: ResourceClaim,
  old: ResourceClaim,
  isAdmin: () => boolean,
  errors: FieldErrors,
): void {
  const listResults = (of: ResourceClaim["status"]) => of?.allocation?.devices?.results ?? [];
  if (listResults(old.status).some(({ adminAccess }) => adminAccess)) return;
  const index = listResults(status).findIndex(({ adminAccess }) => adminAccess);
  if (index >= 0 && !isAdmin()) {
    errors.forbidden(`status.allocation.devices.results[${index}].adminAccess`, NOT_LABELED);
  }
}

function checkSelectors(selectors: Selectors, field: string, errors: FieldErrors): void {
  (selectors ?? []).forEach(({ cel }, index) => {
    // Schema validation has already reported a selector without an expression.
    if (!cel) return;
    const { expression = "" } = cel;
    const at = `${field}[${index}].cel.expression`;
    if (errors.list.length >= MAX_ERRORS || errors.list.some((error) => coversField(error, at))) {
      return;
    }
    const compiled = compileDeviceSelector(expression);
    const found = new FieldErrors();
    if ("error" in compiled) {
      reportProblem(compiled, at, found);
    } else if (deviceSelectorCost(expression) > MAX_COST) {
      found.forbidden(at, "too complex, exceeds cost limit");
    } else {
      return;
    }
    errors.insert(found, (error) => isLater(error, at));
  });
}

const pathSegments = (field: string): string[] => field.match(/\w+/g) ?? [];

/**
 * Returns whether an error is about this field or one of its parents, such as a list that is too
 * long. Then its content isn't checked.
 */
function coversField({ type, field }: FieldError, inner: string): boolean {
  const steps = pathSegments(inner);
  return (
    type !== "FieldValueDuplicate" &&
    pathSegments(field).every((step, index) => step === steps[index])
  );
}

/**
 * Returns whether upstream finds an error after it has compiled the expression in the field
 * `expression`.
 */
function isLater({ type, field }: FieldError, expression: string): boolean {
  const steps = pathSegments(field);
  const others = pathSegments(expression);
  const fork = steps.findIndex((step, index) => step !== others[index]);
  // Repeated items are found after all items of their list have been checked.
  const step = steps[fork];
  if (step === undefined || (type === "FieldValueDuplicate" && fork === steps.length - 1)) {
    return true;
  }
  return /^\d/.test(step) ? Number(step) > Number(others[fork]) : !BEFORE_SELECTORS.includes(step);
}
