import type { Record } from "../records.ts";
import { normalize } from "./names.ts";
import { CorefileError, type Directive } from "./parse.ts";

/**
 * A name rule of the `rewrite` plugin. `apply` returns the new name, or undefined if the rule
 * doesn't match.
 */
export interface Rewrite {
  apply(name: string): string | undefined;
  /** Whether later rules are applied, too. */
  continues: boolean;
}

const KINDS = ["exact", "prefix", "suffix", "substring", "regex"];

/**
 * Parses a rule such as `rewrite name exact a.example b.example`. Returns undefined for other kinds
 * of rewrites, which aren't supported. Answers always get the original query name back, as with
 * `answer auto`.
 */
export function readRewrite({ args, block, line }: Directive): Rewrite | undefined {
  let words = args;
  const continues = words[0] === "continue";
  if (words[0] === "continue" || words[0] === "stop") words = words.slice(1);
  // In the long form, the rule is in braces, followed by rules for the answer.
  if (words.length === 0 && block[0]) words = [block[0].name, ...block[0].args];
  if (words[0] !== "name") return undefined;

  const [kind, from, to] = KINDS.includes(words[1] ?? "")
    ? (words.slice(1) as [string, string, string])
    : ["exact", words[1], words[2]];
  if (from === undefined || to === undefined) {
    throw new CorefileError(line, "rewrite name needs what to replace, and by what");
  }

  const old = normalize(from);
  const replacement = normalize(to);
  const rules: { [kind: string]: (name: string) => string | undefined } = {
    exact: (name) => (name === old ? replacement : undefined),
    prefix: (name) => (name.startsWith(from) ? to + name.slice(from.length) : undefined),
    suffix: (name) =>
      name.endsWith(old) ? name.slice(0, name.length - old.length) + replacement : undefined,
    substring: (name) => (name.includes(from) ? name.replaceAll(from, to) : undefined),
  };
  const apply = rules[kind];
  if (apply) return { apply, continues };

  const pattern = regex(from, line);
  return {
    continues,
    // CoreDNS matches the name with its trailing dot.
    apply(name) {
      const match = pattern.exec(`${name}.`);
      return match
        ? normalize(to.replace(/\{(\d+)\}/g, (_, group) => match[Number(group)] ?? ""))
        : undefined;
    },
  };
}

/** Compiles a Go regular expression, whose named groups use a different syntax. */
export function regex(text: string, line: number): RegExp {
  try {
    return new RegExp(text.replaceAll("(?P<", "(?<"), "i");
  } catch (error) {
    throw new CorefileError(line, (error as Error).message, { cause: error });
  }
}

/** Applies the rules in their order. */
export function rewriteName(rules: readonly Rewrite[], name: string): string {
  let current = normalize(name);
  for (const rule of rules) {
    const next = rule.apply(current);
    if (next === undefined) continue;
    current = next;
    if (!rule.continues) break;
  }
  return current;
}

/** Restores the original query name in rewritten records. */
export function restoreNames<R extends Pick<Record, "name">>(
  records: readonly R[],
  rewritten: string,
  original: string,
): R[] {
  return records.map((record) =>
    normalize(record.name) === rewritten ? { ...record, name: original } : record,
  );
}
