import type { FaultParameters } from "../definition.ts";
import { COMMAND_NAMES, type FaultSpec, getCommand, PARAMETERS } from "../spec.ts";

const VALUES: Required<FaultParameters> = {
  oneWay: true,
  delayMs: 1234,
  lossPercent: 7,
  ageMs: 4321,
  offsetMs: 90_000,
};

/** Each command with the fewest arguments and with all of them, for round-trip tests. */
export const EXAMPLE_FAULTS = COMMAND_NAMES.flatMap((action) =>
  [false, true].map((hasAll) => {
    const { targets, parameters } = getCommand(action);
    const count = targets.length + (hasAll && targets.at(-1)?.endsWith("...") ? 1 : 0);
    const used = parameters.filter((name) => hasAll || PARAMETERS[name].value);
    return {
      action,
      targets: Array.from({ length: count }, (_, i) => `cp${count - i}`),
      ...Object.fromEntries(used.map((name) => [name, VALUES[name]])),
    } as FaultSpec;
  }),
);
