/** The names, parameters and labels of all faults. Start with `registry.ts`. */

export type { FaultButton } from "./definition.ts";
export {
  cutsLinks,
  FAULT_NAMES,
  FAULTS,
  type FaultName,
  stopsTarget,
} from "./registry.ts";
export {
  COMMAND_NAMES,
  type FaultSpec,
  formatFault,
  formatUsage,
  getCommand,
  InvalidFaultError,
  PARAMETERS,
  parseFault,
  validateFault,
} from "./spec.ts";
export {
  decodeFault,
  encodeFault,
  type FaultCapability,
  findFaultNode,
  identifyFault,
  labelFault,
  supportsFault,
} from "./wire.ts";
