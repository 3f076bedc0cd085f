import type { KubeObject, ResourceType } from "@flotilla/api";
import type { ClusterSnapshot } from "./snapshot.ts";

export type Language = "en" | "es";
export type Text = Readonly<Record<Language, string>>;

/** Something that was read from the cluster and that a finding is based on. */
export interface Evidence {
  kind: "condition" | "event" | "field" | "manager";
  /** The object that has it, such as "pod/web-1". */
  of: string;
  /**
   * The condition's type, the event's reason, the field's path, or the name of the manager that
   * owns fields.
   */
  name: string;
  /** The message, as the component wrote it. */
  text: string;
  /** The time when the message was written, in Unix milliseconds. */
  atMs?: number;
}

/**
 * The severity of a finding. "problem" requires action, "waiting" may resolve by itself, and "fact"
 * is informational.
 */
export type Severity = "problem" | "waiting" | "fact";

export interface Finding {
  severity: Severity;
  /** Complete sentences that refer to the object as "it". */
  text: Text;
  evidence: readonly Evidence[];
  /** Objects that cause this finding. They are explained next. */
  because?: readonly KubeObject[];
  /** A command that shows more. */
  next?: string;
}

/** Explains one thing about objects of some kinds. The order of all rules is in rules/index.ts. */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface Rule<T = any> {
  /** The kinds that the rule applies to. Default: all. */
  about?: readonly ResourceType<T>[];
  /** The other kinds that it reads from the snapshot. */
  reads: readonly ResourceType[];
  /**
   * Returns the findings about an object. It must only report what the object, the snapshot and
   * their events show. `snapshot.all` returns undefined for a kind that could not be listed.
   */
  explain(object: T, snapshot: ClusterSnapshot): Finding[];
}
