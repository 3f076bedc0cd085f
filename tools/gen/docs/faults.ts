import {
  COMMAND_NAMES,
  FAULT_NAMES,
  FAULTS,
  findFaultName,
  formatUsage,
} from "../../../packages/faults/src/index.ts";
import { code, table } from "./markdown.ts";

export function formatFaultTable(): string {
  const rows = FAULT_NAMES.map((name) => {
    const command = findFaultName(name, COMMAND_NAMES);
    return [code(name), FAULTS[name].summary, command ? code(formatUsage(command)) : ""];
  });
  return table(["Name", "Effect", "Command"], rows);
}
