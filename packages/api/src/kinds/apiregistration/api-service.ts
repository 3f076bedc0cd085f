import { rfc3339 } from "@flotilla/base";
import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../define.ts";
import { FieldErrors } from "../../field-error.ts";
import { findCondition } from "../../meta/conditions.ts";
import { dns1035LabelErrors, dns1123SubdomainErrors, pathSegmentErrors } from "../../names.ts";
import { validateServicePort } from "../../validation/webhook-client.ts";
import { type APIService, APIServices } from "./types.ts";

const MAX_GROUP_PRIORITY = 20_000;
const MAX_VERSION_PRIORITY = 1000;

export const apiServices = defineResource(APIServices, {
  categories: ["api-extensions"],
  subresources: [statusOnlySubresource("APIService")],
  table: [
    nameColumn(),
    column("Service", ({ spec }) =>
      spec?.service ? `${spec.service.namespace ?? ""}/${spec.service.name ?? ""}` : "Local",
    ),
    column("Available", available),
    ageColumn(),
  ],
  defaults({ spec }) {
    if (spec?.service) spec.service.port ??= 443;
  },
  strategy: {
    allowUnconditionalUpdate: false,
    nameErrors: (name) => pathSegmentErrors(name),
    prepareForCreate(service, { nowMs }) {
      service.status = service.spec?.service ? {} : { conditions: [alwaysAvailable(nowMs)] };
    },
    validate: validateApiService,
  },
});

/**
 * Returns the condition of an APIService without a service, whose group this API server serves
 * itself.
 */
const alwaysAvailable = (nowMs: number) => ({
  type: "Available",
  status: "True",
  lastTransitionTime: rfc3339(nowMs),
  reason: "Local",
  message: "Local APIServices are always available",
});

function available({ status }: APIService): string {
  const condition = findCondition(status?.conditions, "Available");
  if (!condition) return "Unknown";
  return condition.status === "True" ? "True" : `${condition.status} (${condition.reason ?? ""})`;
}

function validateApiService(service: APIService, errors: FieldErrors): void {
  const spec: Partial<NonNullable<APIService["spec"]>> = service.spec ?? {};
  const {
    group = "",
    version = "",
    groupPriorityMinimum = 0,
    versionPriority = 0,
    caBundle = "",
  } = spec;

  const name = `${version}.${group}`;
  if (
    service.metadata.name &&
    service.metadata.name !== name &&
    pathSegmentErrors(service.metadata.name).length === 0
  ) {
    const found = new FieldErrors();
    found.invalid(
      "metadata.name",
      service.metadata.name,
      `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(name)}`,
    );
    // This is a rule for names, so it comes before those for the other metadata.
    errors.insert(found, ({ field }) => !/^metadata\.(generateName|name)$/.test(field));
  }

  if (group === "" && version !== "v1") {
    errors.required("spec.group", "only v1 may have an empty group and it better be legacy kube");
  }
  if (group !== "") errors.invalidEach("spec.group", group, dns1123SubdomainErrors(group));
  errors.invalidEach("spec.version", version, dns1035LabelErrors(version));
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > MAX_GROUP_PRIORITY) {
    errors.invalid(
      "spec.groupPriorityMinimum",
      groupPriorityMinimum,
      `must be positive and less than ${MAX_GROUP_PRIORITY}`,
    );
  }
  if (versionPriority <= 0 || versionPriority > MAX_VERSION_PRIORITY) {
    errors.invalid(
      "spec.versionPriority",
      versionPriority,
      `must be positive and less than ${MAX_VERSION_PRIORITY}`,
    );
  }

  const insecure = spec.insecureSkipTLSVerify ?? false;
  if (!spec.service) {
    const bytes = `${Math.floor((caBundle.replace(/=+$/, "").length * 3) / 4)} bytes`;
    if (caBundle !== "") {
      errors.invalid("spec.caBundle", bytes, "local APIServices may not have a caBundle");
    }
    if (insecure) {
      errors.invalid(
        "spec.insecureSkipTLSVerify",
        true,
        "local APIServices may not have insecureSkipTLSVerify",
      );
    }
    return;
  }

  if (!spec.service.namespace) errors.required("spec.service.namespace");
  if (!spec.service.name) errors.required("spec.service.name");
  validateServicePort(spec.service.port ?? 0, "spec.service.port", errors);
  if (insecure && caBundle !== "") {
    errors.invalid("spec.insecureSkipTLSVerify", true, "may not be true if caBundle is present");
  }
}
