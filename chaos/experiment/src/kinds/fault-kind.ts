import type { FieldErrors, Node, Pod, Stored } from "@flotilla/api";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import type { Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Component, Fault, NodeStatus } from "@flotilla/rpc/control";
import { checkRules } from "./rules.ts";
import type { ServiceAddresses } from "./services.ts";

/** The cluster state and operations available to a fault. */
export interface FaultContext {
  random: Random;
  /** The default namespace for selectors. */
  namespace: string;
  /**
   * The targets that were chosen when the fault began. If set, no others are chosen, whatever the
   * selectors find now.
   */
  chosen?: readonly { id: string; selectorKey: string }[];
  /** The roles that the fault names, as they are held right now. Only experiments have roles. */
  roles?: ReadonlyMap<string, ResolvedRole>;
  api: ApiClient;
  pods: readonly Stored<Pod>[];
  nodes: readonly Stored<Node>[];
  services: readonly ServiceAddresses[];
  /** The nodes as flotillad reports them, which includes their power state. */
  nodeStatuses: readonly NodeStatus[];
  components: readonly Component[];
  /** Kills a component; `target` is written as for `flotilla kill`. */
  kill(target: string): Promise<Done>;
  /** Injects a fault and heals it at once, which is how a single kill is done. */
  injectOnce(fault: Fault): Promise<Done>;
  /** Returns the Unix time in milliseconds. */
  now(): number;
}

export interface ResolvedRole {
  namespace: string;
  /** The pods that hold the role. There is at least one. */
  holders: readonly Stored<Pod>[];
  /** The candidates that don't hold the role. */
  peers: readonly Stored<Pod>[];
}

/** Chaos Mesh's keys for a fault's own selector and for the one in its `target` field. */
export type SelectorKey = "." | ".Target";

/**
 * What an injection affects. The measurements depend on it: only a killed leader is followed by an
 * election.
 */
export interface Hits {
  /** Components whose leader is hit, such as "etcd". */
  leaders: string[];
  /** Nodes that are hit as a whole. */
  nodes: string[];
  /** UIDs of pods that are deleted. */
  pods: string[];
  /** Whether the nodes lose power, which kills their containers. */
  isPowerFailure?: boolean;
}

export const NOTHING_HIT: Hits = { leaders: [], nodes: [], pods: [] };

export interface Done {
  message: string;
  atMs: number;
}

/** The injection of a fault into one target. */
export type Injection = {
  /** Identifies the target, as "namespace/pod" or a node name. */
  id: string;
  /** A human-readable description of the target. */
  what: string;
  hits: Hits;
  /**
   * Identifies the other targets of this injection: the pods that `target` selects, or those that
   * are hit together with this one.
   */
  peers?: readonly string[];
  /**
   * Whether a process that it needs isn't running, so that it should wait if the process is about
   * to restart.
   */
  isTargetDown?: boolean;
} & (
  | {
      kind: "once";
      /**
       * Resolves to what it did and when (Unix time), once the effect is verified.
       * @throws Error if it had no effect
       */
      run: () => Promise<Done>;
      /** What happened to the target, for the headline of a report. Defaults to "was killed". */
      predicate?: string;
    }
  | {
      kind: "sustained";
      fault: Fault;
      /** Describes a partition with a shape, which is one injection for all of its members. */
      shape?: string;
    }
);

/** One kind of fault. `S` is its spec, as Chaos Mesh defines it. */
export interface FaultKind<S> {
  /** The kind's name in Chaos Mesh, such as "PodChaos". */
  readonly name: string;
  /** The field of a template that has this kind's spec, such as "podChaos". */
  readonly field: string;
  readonly schema: JsonSchema;
  /** Validates what the schema and its CEL rules can't express. It is only called if those pass. */
  validate?(spec: S, path: string, errors: FieldErrors): void;
  /** Returns whether the fault is instantaneous, and so needs no deadline. */
  isInstant(spec: S): boolean;
  /**
   * Chooses the targets.
   * @throws NoTargetError if there are none
   */
  injections(spec: S, context: FaultContext): Injection[];
  /**
   * Returns a fault that prepares a possible target, for kinds that select pods. An experiment
   * holds that fault from before its steady state until it ends. If it has an effect, it has
   * restarted a container.
   * @throws NoTargetError if the pod can't be prepared
   */
  preparation?(spec: S, pod: Stored<Pod>): Fault | undefined;
}

/** Runs the CEL rules and the additional validation on a spec that matches the schema. */
export function checkSpec(
  kind: FaultKind<unknown>,
  spec: unknown,
  path: string,
  errors: FieldErrors,
): void {
  const known = errors.list.length;
  checkRules(kind.schema, spec, path, errors);
  if (errors.list.length === known) kind.validate?.(spec, path, errors);
}

/** Thrown when a fault found no target, or one that it can't hit. */
export class NoTargetError extends Error {
  override name = "NoTargetError";
}
