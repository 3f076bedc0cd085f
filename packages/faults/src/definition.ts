import type { Fault } from "@flotilla/rpc/control";

export type WireKind = NonNullable<Fault["kind"]>;

/** A `Fault` message as an object with one field, such as `{ network: { … } }`. */
export type WireFields = { [Kind in WireKind as Kind["$case"]]?: Kind["value"] };

/** The parameters that faults share. `PARAMETERS` has their flags and ranges. */
export interface FaultParameters {
  oneWay?: boolean;
  delayMs: number;
  lossPercent: number;
  ageMs: number;
  offsetMs: number;
}
export type ParameterName = keyof FaultParameters;

export type FaultArguments<P extends ParameterName = ParameterName> = {
  targets: string[];
} & Pick<FaultParameters, P>;

export interface FaultDefinition {
  /** A summary of the fault, which appears in help texts, prompts and the reference. */
  summary: string;
  /** What a report says about the target: "was paused". */
  predicate?: string;
  /** Whether it happens once, and so has neither a duration nor a `Fault` message. */
  isInstant?: boolean;
  /** Whether it harms nothing itself. Experiments hold it to prepare for other faults. */
  isPreparation?: boolean;
  /** Returns a truthy value if a message has this fault. One message can have several. */
  matches?(wire: WireFields): unknown;
  /** Describes the size of a matching fault: "100ms". */
  formatAmount?(wire: WireFields): string;
  /** Set if the CLI, the dashboard and scenarios can inject it. Others need an experiment. */
  command?: FaultCommand;
}

export interface FaultCommand<P extends ParameterName = ParameterName> {
  /** One placeholder for each target. If the last one ends in "...", it can be repeated. */
  targets: readonly string[];
  parameters: readonly P[];
  defaults?: Partial<FaultParameters>;
  /** Receives validated arguments. */
  encode(args: FaultArguments<P>): WireKind;
  /**
   * Recovers the targets and parameters from a message that `encode` wrote. The result is discarded
   * unless it encodes to the same message.
   */
  decode(wire: WireFields): { targets?: (string | undefined)[] } & Partial<FaultParameters>;
  buttons?: readonly FaultButton[];
}

/** A button in the dashboard. */
export interface FaultButton {
  /** What must be selected. "member" is an etcd member, whose target is its node. */
  on: "node" | "process" | "member" | "link";
  label: { en: string; es: string };
  parameters?: Partial<FaultParameters>;
}

/** Infers the arguments of `encode` from the list of parameters. */
export const defineCommand = <P extends ParameterName = never>(
  command: FaultCommand<P>,
): FaultCommand<NoInfer<P>> => command;
