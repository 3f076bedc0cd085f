import type { Language } from "./lab.ts";

/** The text of one step. */
export interface Section {
  title: string;
  text: string;
  /** The question texts, by name. */
  questions: Record<string, string>;
  hints: string[];
  /** Shown when the step is done. */
  explanation: string;
}

/** The text of a lab in one language. */
export interface Guide {
  title: string;
  intro: string;
  /** One for each step, in the same order. */
  sections: Section[];
}

const HEADINGS: Record<Language, { hints: string; explanation: string }> = {
  en: { hints: "Hints", explanation: "What happened" },
  es: { hints: "Pistas", explanation: "Qué ha pasado" },
};
const QUESTION = /^- `([a-zA-Z]+)`: (.*)$/gm;

/**
 * Reads a lab's text. It is Markdown: "# title", an introduction, and for each step "## title" with its text, questions in the
 * form "- `name`: text", and the subsections "### Hints" and "### What happened".
 * @throws Error that names what is missing
 */
export function readGuide(text: string, language: Language): Guide {
  const [head = "", ...steps] = text.trim().split(/^## /m);
  const [, title, intro = ""] = /^# (.*)\n([\s\S]*)$/.exec(head) ?? [];
  if (!title) throw new Error("the text doesn't begin with a title (# …)");
  return { title, intro: intro.trim(), sections: steps.map((step) => readSection(step, language)) };
}

function readSection(source: string, language: Language): Section {
  const { hints, explanation } = HEADINGS[language];
  const [main = "", ...subsections] = source.split(/^### /m);
  const [title = "", ...lines] = main.split("\n");
  const body = lines.join("\n");
  const subsection = (heading: string) => subsections.find((text) => text.startsWith(`${heading}\n`))?.slice(heading.length + 1) ?? "";
  const unknown = subsections.find((text) => ![hints, explanation].some((heading) => text.startsWith(`${heading}\n`)));
  if (unknown !== undefined)
    throw new Error(`"${title}" has an unknown section "${unknown.split("\n")[0]}"; use "${hints}" and "${explanation}"`);
  return {
    title,
    text: body
      .replace(QUESTION, "")
      .replaceAll(/\n{3,}/g, "\n\n")
      .trim(),
    questions: Object.fromEntries([...body.matchAll(QUESTION)].map(([, name, question]) => [name, question])),
    hints: subsection(hints)
      .split(/^- /m)
      .map((hint) => hint.trim())
      .filter((hint) => hint !== ""),
    explanation: subsection(explanation).trim(),
  };
}

/** Replaces {{name}} with the learner's values and the run's measurements. Unknown names become "?". */
export const fill = (text: string, values: Readonly<Record<string, unknown>>, language: Language): string =>
  text.replaceAll(/\{\{(\w+)\}\}/g, (_, name: string) => formatValue(values[name], language));

export function formatValue(value: unknown, language: Language): string {
  if (value === undefined) return "?";
  if (typeof value === "number") return value.toLocaleString(language, { maximumFractionDigits: 2, useGrouping: false });
  if (typeof value === "boolean") return { en: value ? "yes" : "no", es: value ? "sí" : "no" }[language];
  return Array.isArray(value) ? value.map((item) => formatValue(item, language)).join(", ") : String(value);
}
