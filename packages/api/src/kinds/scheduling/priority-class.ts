import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { immutable, oneOf } from "../../validation/common.ts";
import { type PriorityClass, PriorityClasses } from "./types.ts";

const MAX_USER = 1_000_000_000;
const SYSTEM_PREFIX = "system-";
/** The classes that every cluster has, with their values. */
const SYSTEM: Record<string, number> = {
  "system-node-critical": 2_000_001_000,
  "system-cluster-critical": 2_000_000_000,
};

export const priorityClasses = defineResource(PriorityClasses, {
  shortNames: ["pc"],
  table: [
    nameColumn(),
    column("Value", (priority) => priority.value ?? 0, { type: "integer" }),
    column("Global-Default", (priority) => priority.globalDefault ?? false, { type: "boolean" }),
    ageColumn(),
    column("PreemptionPolicy", (priority) => priority.preemptionPolicy ?? ""),
  ],
  defaults(priority) {
    priority.value ??= 0;
    priority.preemptionPolicy ??= "PreemptLowerPriority";
  },
  strategy: {
    tracksGeneration: true,
    specChanged: () => false,
    validateCreate(priority, errors) {
      const { metadata, value = 0 } = priority;
      if (metadata.name?.startsWith(SYSTEM_PREFIX)) {
        const problem = systemProblem(priority);
        const reserved =
          "priority class names with 'system-' prefix are reserved for system use only. error: ";
        if (problem !== undefined) errors.forbidden("metadata.name", reserved + problem);
      } else if (value > MAX_USER) {
        errors.forbidden(
          "value",
          `maximum allowed value of a user defined priority is ${MAX_USER}`,
        );
      }
      oneOf(
        "preemptionPolicy",
        priority.preemptionPolicy,
        ["PreemptLowerPriority", "Never"],
        errors,
      );
    },
    validateUpdate(priority, old, errors) {
      if ((priority.value ?? 0) !== (old.value ?? 0)) {
        errors.forbidden("value", "may not be changed in an update.");
      }
      immutable("preemptionPolicy", priority.preemptionPolicy, old.preemptionPolicy, errors);
    },
  },
});

/** Returns why this isn't a valid system priority class. */
function systemProblem({ metadata, value = 0, globalDefault }: PriorityClass): string | undefined {
  const { name } = metadata;
  if (name === undefined || !Object.hasOwn(SYSTEM, name)) {
    return `${name} is not a known system priority class`;
  }
  if (value !== SYSTEM[name]) return `value of ${name} PriorityClass must be ${SYSTEM[name]}`;
  return globalDefault ? `globalDefault of ${name} PriorityClass must be false` : undefined;
}
