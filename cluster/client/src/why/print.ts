import { humanDuration } from "@flotilla/api";
import {
  type Evidence,
  type Explanation,
  formatRef,
  type Language,
  type Severity,
} from "@flotilla/explain";

const MARKS: Record<Severity, string> = { problem: "✗", waiting: "…", fact: "·" };

const MESSAGES = {
  en: {
    condition: "condition",
    event: "event",
    field: "field",
    manager: "written by",
    ago: (age: string) => `, ${age} ago`,
    inNamespace: (name: string) => ` in namespace ${name}`,
    similarCount: (count: number) => `(The same is true of ${count} more.)`,
    nothing: "✓ No problem shows in it, its conditions and its events.\n",
    healthy: "✓ No problem shows in the objects of this cluster and their events.\n",
  },
  es: {
    condition: "condición",
    event: "evento",
    field: "campo",
    manager: "escritos por",
    ago: (age: string) => `, hace ${age}`,
    inNamespace: (name: string) => ` en el namespace ${name}`,
    similarCount: (count: number) => `(Lo mismo vale para ${count} más.)`,
    nothing: "✓ No se ve ningún problema en él, ni en sus condiciones, ni en sus eventos.\n",
    healthy: "✓ No se ve ningún problema en los objetos de este clúster ni en sus eventos.\n",
  },
} as const;

/** Longer evidence, such as field lists, is truncated without --verbose. */
const MAX_EVIDENCE = 240;

export interface PrintOptions {
  language: Language;
  nowMs: number;
  /** Whether to show field managers and untruncated evidence. */
  verbose: boolean;
  /** Rewrites a command so that the user can copy it. */
  rewriteHints: (command: string) => string;
}

/**
 * Writes explanations as text: one paragraph for each object, and the evidence below each sentence.
 */
export function explanationText(
  explanations: readonly Explanation[],
  options: PrintOptions,
): string {
  const messages = MESSAGES[options.language];
  const lines: string[] = [];
  let about: unknown;
  for (const { about: object, severity, text, evidence, similarCount, next } of explanations) {
    if (object !== about) {
      const { namespace } = object.metadata;
      lines.push(
        `${about ? "\n" : ""}${formatRef(object).replace(/^componentstate\//, "")}${namespace ? messages.inNamespace(namespace) : ""}`,
      );
      about = object;
    }
    lines.push(
      `  ${MARKS[severity]} ${text[options.language]}${similarCount > 0 ? ` ${messages.similarCount(similarCount)}` : ""}`,
    );
    const shown = evidence.filter(({ kind }) => options.verbose || kind !== "manager");
    for (const item of shown) lines.push(`      ${evidenceText(item, options)}`);
    if (next && severity !== "fact") lines.push(`      → ${options.rewriteHints(next)}`);
  }
  return lines.map((line) => `${line}\n`).join("");
}

function evidenceText(
  { kind, name, text, atMs }: Evidence,
  { language, nowMs, verbose }: PrintOptions,
): string {
  const messages = MESSAGES[language];
  const age =
    atMs === undefined || Number.isNaN(atMs) ? "" : messages.ago(humanDuration(nowMs - atMs));
  const shown = verbose || text.length <= MAX_EVIDENCE ? text : `${text.slice(0, MAX_EVIDENCE)}…`;
  return `${messages[kind]} ${name}${age}: ${shown.replaceAll(/\s+/g, " ")}`;
}

/** Returns the message for a healthy object or cluster. */
export const healthyMessage = (language: Language, isCluster: boolean): string =>
  MESSAGES[language][isCluster ? "healthy" : "nothing"];
