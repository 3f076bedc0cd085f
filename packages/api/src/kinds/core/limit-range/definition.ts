import { createdColumn, defineResource, nameColumn } from "../../../define.ts";
import { LimitRanges } from "../types.ts";
import { validateLimitRange } from "./validation.ts";

export const limitRanges = defineResource(LimitRanges, {
  shortNames: ["limits"],
  table: [nameColumn(), createdColumn()],
  defaults(range) {
    for (const limit of range.spec?.limits ?? []) {
      if (limit.type !== "Container") continue;
      // The default limit is the maximum if it is not given. The default request is the default
      // limit, or else the minimum.
      const limits = { ...limit.max, ...limit.default };
      const requests = { ...limit.min, ...limits, ...limit.defaultRequest };
      if (Object.keys(limits).length > 0) limit.default = limits;
      if (Object.keys(requests).length > 0) limit.defaultRequest = requests;
    }
  },
  strategy: { allowCreateOnUpdate: true, validate: validateLimitRange },
});
