// Provides the classes, schedulers and readiness gates that pods name.
import type { PriorityClass } from "@flotilla/api";
import { describeObject } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";

const PRIORITY: Change = {
  action: "Generated with the default priority",
  meaning: "No pod is preempted during the check.",
};
const UNGATED: Change = {
  action: "Removed the readiness gates",
  meaning: "Pods count as ready without waiting for a load balancer or another controller.",
};
const DEFAULTED: Change = {
  action: "Used the default in place of",
  meaning: "What the real one does differently isn't checked.",
};

export function provideClasses(draft: Draft): void {
  const exists = (kind: string, name: string) =>
    [...draft.objects, ...draft.prerequisites].some(
      (object) => object.kind === kind && object.metadata.name === name,
    );

  for (const { spec } of draft.listTemplates()) {
    const { priorityClassName: name, runtimeClassName, schedulerName } = spec;
    if (name && !name.startsWith("system-") && !exists("PriorityClass", name)) {
      const created: PriorityClass = {
        apiVersion: "scheduling.k8s.io/v1",
        kind: "PriorityClass",
        metadata: { name },
        value: 0,
      };
      draft.prerequisites.push(created);
      draft.report(PRIORITY, describeObject(created));
    }

    if (runtimeClassName) {
      delete spec.runtimeClassName;
      draft.report(DEFAULTED, `the RuntimeClass ${runtimeClassName}`);
    }
    for (const { conditionType } of spec.readinessGates ?? []) draft.report(UNGATED, conditionType);
    delete spec.readinessGates;
    if (schedulerName && schedulerName !== "default-scheduler") {
      delete spec.schedulerName;
      draft.report(DEFAULTED, `the scheduler ${schedulerName}`);
    }
  }
}
