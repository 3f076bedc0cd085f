import { parseDuration } from "@flotilla/base";
import type { FaultArguments, FaultCommand, FaultParameters, ParameterName } from "./definition.ts";
import { type Definitions, FAULT_NAMES, FAULTS, type FaultName } from "./registry.ts";

/**
 * A fault with its targets and parameters, as in `{ action: "delay", targets: ["cp1", "cp2"],
 * delayMs: 100 }`. The union has one member for each fault that has a command.
 */
export type FaultSpec = {
  [Name in FaultName]: Definitions[Name] extends {
    command: { parameters: readonly (infer P extends ParameterName)[] };
  }
    ? { action: Name } & FaultArguments<P>
    : never;
}[FaultName];

/** Thrown when a fault is invalid. The message tells the user what to change. */
export class InvalidFaultError extends Error {
  override name = "InvalidFaultError";
}

interface Parameter {
  flag: string;
  help: string;
  /** An integer from 1 to `max`. A parameter without a value is a boolean. */
  value?: {
    placeholder: string;
    unit: string;
    max: number;
    /** Describes the valid values, for errors. */
    expected: string;
    parse(text: string): number | undefined;
  };
}

export const PARAMETERS: Readonly<Record<ParameterName, Parameter>> = {
  oneWay: { flag: "--one-way", help: "only affect traffic from the first node to its peers" },
  delayMs: {
    flag: "--latency",
    help: "latency to add, such as 100ms",
    value: {
      placeholder: "<duration>",
      unit: "ms",
      max: 3_600_000,
      expected: "a duration from 1ms to 1h, such as 100ms",
      parse: parseDuration,
    },
  },
  lossPercent: {
    flag: "--percent",
    help: "percentage of packets to drop",
    value: {
      placeholder: "<n>",
      unit: "",
      max: 100,
      expected: "an integer from 1 to 100",
      parse: Number,
    },
  },
  ageMs: {
    flag: "--age",
    help: "time from the backup to its restore, which is part of --for",
    value: {
      placeholder: "<duration>",
      unit: "ms",
      max: 600_000,
      expected: "a duration from 1ms to 10m, such as 20s",
      parse: parseDuration,
    },
  },
  offsetMs: {
    flag: "--offset",
    help: "how far the clock is ahead, such as 10m",
    value: {
      placeholder: "<duration>",
      unit: "ms",
      max: 86_400_000,
      expected: "a duration from 1ms to 24h, such as 10m",
      parse: parseDuration,
    },
  },
};
const PARAMETER_NAMES = Object.keys(PARAMETERS) as ParameterName[];

/** The faults that have a command. */
export const COMMAND_NAMES = FAULT_NAMES.filter(
  (name): name is FaultSpec["action"] => "command" in FAULTS[name],
);

export const getCommand = (name: FaultSpec["action"]): FaultCommand => FAULTS[name].command!;

/**
 * Validates untrusted input, and fills in defaults.
 * @throws InvalidFaultError
 */
export function validateFault({ action, targets, ...given }: Record<string, unknown>): FaultSpec {
  const name = COMMAND_NAMES.find((each) => each === action);
  if (action === "kill") {
    throw new InvalidFaultError("kill has no duration; use: flotilla kill TARGET");
  }
  if (!name) {
    throw new InvalidFaultError(`the fault can't be "${action}"; use ${COMMAND_NAMES.join(", ")}`);
  }

  const command = getCommand(name);
  const invalid = (problem: string) =>
    new InvalidFaultError(`${problem}; usage: ${formatUsage(name)}`);
  if (!areValidTargets(targets, command)) throw invalid("invalid targets");
  if (new Set(targets).size < targets.length) throw invalid("a target is named twice");

  const unknown = Object.keys(given).find(
    (key) => !command.parameters.some((each) => each === key),
  );
  if (unknown) {
    throw invalid(`${PARAMETERS[unknown as ParameterName]?.flag ?? unknown} doesn't apply`);
  }

  const spec: Record<string, unknown> = { action: name, targets };
  for (const key of command.parameters) {
    const { flag, value: range } = PARAMETERS[key];
    const value = given[key] ?? command.defaults?.[key] ?? false;
    if (range && !(Number.isInteger(value) && Number(value) >= 1 && Number(value) <= range.max)) {
      throw invalid(`${flag} must be ${range.expected}`);
    }
    if (!range && typeof value !== "boolean") throw invalid(`${flag} must be a boolean`);
    if (value) spec[key] = value;
  }
  return spec as FaultSpec;
}

function areValidTargets(targets: unknown, command: FaultCommand): targets is string[] {
  if (!Array.isArray(targets) || targets.some((each) => typeof each !== "string" || each === "")) {
    return false;
  }

  const extra = targets.length - command.targets.length;
  return command.targets.at(-1)?.endsWith("...") ? extra >= 0 : extra === 0;
}

/**
 * Parses the words of a command such as `delay cp1 cp2 --latency 100ms`.
 * @throws InvalidFaultError
 */
export function parseFault([action, ...words]: readonly string[]): FaultSpec {
  const targets: string[] = [];
  const parameters: Record<string, unknown> = {};

  const remaining = words.values();
  for (const word of remaining) {
    const key = PARAMETER_NAMES.find((each) => PARAMETERS[each].flag === word);
    if (key) {
      const { value } = PARAMETERS[key];
      parameters[key] = value ? (value.parse(remaining.next().value ?? "") ?? Number.NaN) : true;
    } else if (word.startsWith("-")) {
      throw new InvalidFaultError(`unknown option ${word}`);
    } else {
      targets.push(word);
    }
  }

  return validateFault({ action, targets, ...parameters });
}

/** Returns the command whose words `parseFault` reads. */
export function formatFault(spec: FaultSpec & Partial<FaultParameters>): string {
  const options = PARAMETER_NAMES.filter((key) => spec[key]).map((key) => {
    const { flag, value } = PARAMETERS[key];
    return value ? `${flag} ${spec[key]}${value.unit}` : flag;
  });
  return [spec.action, ...spec.targets, ...options].join(" ");
}

/**
 * Returns the usage line of a fault, such as "delay NODE PEER... [--one-way] --latency <duration>".
 */
export function formatUsage(name: FaultSpec["action"]): string {
  const { targets, parameters, defaults } = getCommand(name);
  const options = parameters.map((key) => {
    const { flag, value } = PARAMETERS[key];
    if (!value) return `[${flag}]`;
    return defaults?.[key]
      ? `[${flag} ${defaults[key]}${value.unit}]`
      : `${flag} ${value.placeholder}`;
  });
  return [name, ...targets, ...options].join(" ");
}
