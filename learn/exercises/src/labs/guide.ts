import type { Run } from "./journal.ts";
import type { Language } from "./lab.ts";

/** The text of one step. */
export interface Section {
  title: string;
  text: string;
  /** The question texts, by name. */
  questions: Record<string, string>;
  hints: string[];
  /** The text that is shown when the step is done. */
  explanation: string;
}

/** The text of a lab in one language. */
export interface Guide {
  title: string;
  /** What the lab teaches, in a sentence. Empty if the text has none. */
  summary: string;
  intro: string;
  /** The texts of the lab's steps, in order. */
  sections: Section[];
}

const HEADINGS: Record<Language, { hints: string; explanation: string }> = {
  en: { hints: "Hints", explanation: "What happened" },
  es: { hints: "Pistas", explanation: "Qué ha pasado" },
};
const QUESTION = /^- `([a-zA-Z]+)`: (.*)$/gm;

/**
 * Reads a lab's text. It is Markdown: "# title", an optional "> summary", an introduction, and for
 * each step "## title" with its text, questions in the form "- `name`: text", and the subsections
 * "### Hints" and "### What happened".
 * @throws Error that names what is missing
 */
export function readGuide(text: string, language: Language): Guide {
  const [head = "", ...steps] = text.trim().split(/^## /m);
  const [, title, summary = "", intro = ""] =
    /^# (.*)\n(?:\n*> (.*)\n)?([\s\S]*)$/.exec(head) ?? [];
  if (!title) throw new Error("the text doesn't begin with a title (# …)");
  return {
    title,
    summary,
    intro: intro.trim(),
    sections: steps.map((step) => readSection(step, language)),
  };
}

function readSection(source: string, language: Language): Section {
  const { hints, explanation } = HEADINGS[language];
  const [main = "", ...subsections] = source.split(/^### /m);
  const [title = "", ...lines] = main.split("\n");
  const body = lines.join("\n");

  const subsection = (heading: string) =>
    subsections.find((text) => text.startsWith(`${heading}\n`))?.slice(heading.length + 1) ?? "";
  const unknown = subsections.find(
    (text) => ![hints, explanation].some((heading) => text.startsWith(`${heading}\n`)),
  );
  if (unknown !== undefined) {
    throw new Error(
      `"${title}" has an unknown section "${unknown.split("\n")[0]}"; use "${hints}" and "${explanation}"`,
    );
  }

  return {
    title,
    text: body
      .replace(QUESTION, "")
      .replaceAll(/\n{3,}/g, "\n\n")
      .trim(),
    questions: Object.fromEntries(
      [...body.matchAll(QUESTION)].map(([, name, question]) => [name, question]),
    ),
    hints: subsection(hints)
      .split(/^- /m)
      .map((hint) => hint.trim())
      .filter((hint) => hint !== ""),
    explanation: subsection(explanation).trim(),
  };
}

/** Matches the choices at the end of a question, such as "(yes or no)" or "(a, b o c)". */
const CHOICES = / \(([^\s,()]+(?:, [^\s,()]+)*) (?:or|o|u) ([^\s,()]+)\)$/;

/**
 * Splits a question into its text and its choices. A question that doesn't end with a list of
 * single words in parentheses has none.
 */
export function parseChoices(question: string): { text: string; choices: string[] } {
  const [, first, last] = CHOICES.exec(question) ?? [];
  return {
    text: question.replace(CHOICES, ""),
    choices: first && last ? [...first.split(", "), last] : [],
  };
}

const CONDITIONAL = /\{\{([#^])([\w-]+)\}\}([\s\S]*?)\{\{\/\2\}\}/g;

/**
 * Adapts a text to a run. {{name}} becomes the learner's value or the recorded fact, or "?" if
 * there is none. As in Mustache, {{#shortcut}}…{{/shortcut}} is kept only if that failover shortcut
 * is on, and {{^shortcut}}…{{/shortcut}} only if it is off.
 */
export function fill(
  text: string,
  run: Pick<Run, "values" | "recorded" | "failoverShortcuts">,
  language: Language,
): string {
  const facts = { ...run.values, ...run.recorded };
  return text
    .replaceAll(CONDITIONAL, (_, sign: string, name: string, body: string) =>
      run.failoverShortcuts.includes(name) === (sign === "#") ? body : "",
    )
    .replaceAll(/\{\{(\w+)\}\}/g, (_, name: string) => formatValue(facts[name], language));
}

export function formatValue(value: unknown, language: Language): string {
  if (value === undefined) return "?";
  if (typeof value === "number") {
    return value.toLocaleString(language, { maximumFractionDigits: 2, useGrouping: false });
  }
  if (typeof value === "boolean") {
    return { en: value ? "yes" : "no", es: value ? "sí" : "no" }[language];
  }
  return Array.isArray(value)
    ? value.map((item) => formatValue(item, language)).join(", ")
    : String(value);
}
