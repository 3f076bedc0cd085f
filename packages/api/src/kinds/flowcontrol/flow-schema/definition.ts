import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../../define.ts";
import { findCondition } from "../../../meta/conditions.ts";
import { NONE } from "../../cells.ts";
import { validateConditions } from "../conditions.ts";
import { type FlowSchema, FlowSchemas } from "../types.ts";
import { validateFlowSchema } from "./validation.ts";

const PRECEDENCE = 1000;

export const flowSchemas = defineResource(FlowSchemas, {
  subresources: [
    statusOnlySubresource<FlowSchema>("FlowSchema", {
      validateUpdate: ({ status }, _old, errors) =>
        validateConditions(status?.conditions ?? [], errors),
    }),
  ],
  table: [
    nameColumn(),
    column("PriorityLevel", ({ spec }) => spec?.priorityLevelConfiguration?.name || NONE),
    column("MatchingPrecedence", ({ spec }) => spec?.matchingPrecedence ?? 0),
    column("DistinguisherMethod", ({ spec }) => spec?.distinguisherMethod?.type ?? NONE),
    ageColumn(),
    column(
      "MissingPL",
      ({ status }) =>
        findCondition(
          status?.conditions as { type: string; status?: string }[] | undefined,
          "Dangling",
        )?.status ?? "?",
    ),
  ],
  defaults({ spec }) {
    if (spec) spec.matchingPrecedence ||= PRECEDENCE;
  },
  strategy: { tracksGeneration: true, validate: validateFlowSchema },
});
