import { createdColumn, defineResource, nameColumn } from "../../define.ts";
import { type Role, Roles } from "./types.ts";
import { roleName, validateRules } from "./validation.ts";

export const roles = defineResource(Roles, {
  table: [nameColumn(), { ...createdColumn<Role>(), description: "" }],
  strategy: {
    allowCreateOnUpdate: true,
    nameErrors: roleName,
    validate: (role, errors) => validateRules(role.rules, { namespaced: true }, errors),
  },
});
