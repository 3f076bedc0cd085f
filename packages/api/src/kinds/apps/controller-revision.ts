import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { getControllerRef } from "../../meta/owners.ts";
import { getApiGroup } from "../../resource-type.ts";
import { isObject } from "../../schema/conform.ts";
import { immutable, nonNegative } from "../../validation/common.ts";
import { NONE } from "../cells.ts";
import { type ControllerRevision, ControllerRevisions } from "./types.ts";

export const controllerRevisions = defineResource(ControllerRevisions, {
  table: [
    nameColumn(),
    column("Controller", controller),
    column("Revision", ({ revision }) => revision ?? 0),
    ageColumn(),
  ],
  strategy: {
    validate: ({ revision }, errors) => nonNegative("revision", revision, errors),
    validateCreate({ data }, errors) {
      if (data === undefined || data === null) {
        errors.required("data", "data is mandatory");
      } else if (!isObject(data)) {
        errors.required("data", "data must be a valid JSON object");
      }
    },
    validateUpdate: (revision, old, errors) => immutable("data", revision.data, old.data, errors),
  },
});

/** Shows the controller that owns the revision, such as "daemonset.apps/logger". */
function controller(revision: ControllerRevision): string {
  const owner = getControllerRef(revision);
  if (!owner) return NONE;
  const { apiVersion = "", kind = "", name } = owner;
  const group = getApiGroup(apiVersion);
  return `${kind.toLowerCase()}${group ? `.${group.toLowerCase()}` : ""}/${name}`;
}
