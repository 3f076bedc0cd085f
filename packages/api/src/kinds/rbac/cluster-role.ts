import { createdColumn, defineResource, nameColumn } from "../../define.ts";
import { type ClusterRole, ClusterRoles } from "./types.ts";
import { roleName, validateAggregation, validateRules } from "./validation.ts";

export const clusterRoles = defineResource(ClusterRoles, {
  table: [nameColumn(), { ...createdColumn<ClusterRole>(), description: "" }],
  strategy: {
    allowCreateOnUpdate: true,
    nameErrors: roleName,
    validate(role, errors) {
      validateRules(role.rules, { namespaced: false }, errors);
      validateAggregation(role.aggregationRule, errors);
    },
  },
});
