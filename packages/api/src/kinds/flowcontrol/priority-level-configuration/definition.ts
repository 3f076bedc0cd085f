import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../../define.ts";
import { NONE } from "../../cells.ts";
import { validateConditions } from "../conditions.ts";
import { type PriorityLevelConfiguration, PriorityLevelConfigurations } from "../types.ts";
import { validatePriorityLevel } from "./validation.ts";

const queuing = ({ spec }: PriorityLevelConfiguration) => spec?.limited?.limitResponse?.queuing;

export const priorityLevelConfigurations = defineResource(PriorityLevelConfigurations, {
  subresources: [
    statusOnlySubresource<PriorityLevelConfiguration>("PriorityLevelConfiguration", {
      validateUpdate: ({ status }, _old, errors) =>
        validateConditions(status?.conditions ?? [], errors),
    }),
  ],
  table: [
    nameColumn(),
    column("Type", ({ spec }) => spec?.type ?? ""),
    column(
      "NominalConcurrencyShares",
      ({ spec }) => spec?.limited?.nominalConcurrencyShares ?? NONE,
    ),
    column("Queues", (level) => queuing(level)?.queues ?? NONE),
    column("HandSize", (level) => queuing(level)?.handSize ?? NONE),
    column("QueueLengthLimit", (level) => queuing(level)?.queueLengthLimit ?? NONE),
    ageColumn(),
  ],
  defaults({ spec }) {
    const { limited, exempt } = spec ?? {};
    if (limited) {
      limited.nominalConcurrencyShares ??= 30;
      limited.lendablePercent ??= 0;
    }
    const queue = limited?.limitResponse?.queuing;
    if (queue) {
      queue.queues ||= 64;
      queue.handSize ||= 8;
      queue.queueLengthLimit ||= 50;
    }
    if (exempt) {
      exempt.nominalConcurrencyShares ??= 0;
      exempt.lendablePercent ??= 0;
    }
  },
  strategy: { tracksGeneration: true, validate: validatePriorityLevel },
});
