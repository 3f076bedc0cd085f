import { column, defineResource, nameColumn } from "../../define.ts";
import { findCondition } from "../../meta/conditions.ts";
import { type ComponentStatus, ComponentStatuses } from "./types.ts";

/** The API server probes the components on each request, so nothing is stored. */
export const componentStatuses = defineResource(ComponentStatuses, {
  shortNames: ["cs"],
  deprecation: "v1 ComponentStatus is deprecated in v1.19+",
  verbs: ["get", "list"],
  table: [
    nameColumn(),
    column("Status", (component) =>
      healthy(component)?.status === "True" ? "Healthy" : "Unhealthy",
    ),
    column("Message", (component) => healthy(component)?.message ?? ""),
    column("Error", (component) => healthy(component)?.error ?? ""),
  ],
});

const healthy = (component: ComponentStatus) => findCondition(component.conditions, "Healthy");
