import {
  COMMAND_NAMES,
  FAULT_NAMES,
  FAULTS,
  formatUsage,
} from "../../../packages/faults/src/index.ts";
import { code, table } from "./markdown.ts";

export function formatFaultTable(): string {
  const rows = FAULT_NAMES.map((name) => {
    const command = COMMAND_NAMES.find((each) => each === name);
    return [code(name), FAULTS[name].summary, command ? code(formatUsage(command)) : ""];
  });
  return table(["Name", "Effect", "Command"], rows);
}
