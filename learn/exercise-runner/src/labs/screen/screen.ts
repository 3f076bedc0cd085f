import {
  fill,
  formatIntro,
  formatValue,
  getMinutes,
  type Lab,
  type LabRow,
  type Language,
  parseChoices,
  type Run,
  type Section,
  verdictsOfStep,
} from "@flotilla/exercises/labs";
import type { LabRunnerConfig } from "../config.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { MESSAGES } from "../words/messages.ts";
import { formatMarkdown, type Style } from "./markdown.ts";

/** Prints a lab's texts with the learner's values and measurements. */
export class Screen {
  readonly messages;
  private readonly language: Language;
  private readonly print: (text: string) => void;
  private readonly style: Style;
  /**
   * Formatting for commands on hosts that a lab creates, which belong to no `flotilla up` cluster.
   */
  private readonly onHosts: Style;

  constructor(
    { language, terminal, program, clusterProgram }: LabRunnerConfig,
    print: (text: string) => void,
  ) {
    this.messages = MESSAGES[language];
    this.language = language;
    this.print = print;
    this.onHosts = { colors: terminal, program };
    this.style = { colors: terminal, program: clusterProgram };
  }

  /** Prints one or more paragraphs of Markdown. */
  printMarkdown(markdown: string, style = this.style): void {
    this.print(`${formatMarkdown(markdown, style)}\n\n`);
  }

  /** Prints a text of a lab. */
  private printLabText({ spec }: Lab, markdown: string): void {
    this.printMarkdown(markdown, spec.needs.createsHosts ? this.onHosts : this.style);
  }

  raw(text: string): void {
    this.print(text);
  }

  intro({ lab, guide, number }: FoundLab, run: Run): void {
    this.printMarkdown(
      `**${[number, guide.title].filter(Boolean).join(" · ")}** (${this.messages.minutes(lab.spec.minutes)})`,
    );
    if (guide.summary) this.printMarkdown(guide.summary);
    this.printLabText(lab, formatIntro(lab, guide, run, this.language));
  }

  step({ lab, guide }: FoundLab, run: Run): void {
    const { title, text, questions } = guide.sections[run.step]!;
    this.printMarkdown(`**${this.messages.step(run.step + 1, guide.sections.length)}: ${title}**`);
    if (text) this.printLabText(lab, this.filled(text, run));
    const questionLines = Object.entries(questions).map(
      ([name, question]) => `- ${name}: ${question}`,
    );
    if (questionLines.length > 0) {
      this.printLabText(lab, this.filled(questionLines.join("\n"), run));
    }
  }

  /** Prints a completed step's title, the predictions that it resolved, and its explanation. */
  done({ lab, guide }: FoundLab, step: number, run: Run): void {
    const { title, explanation } = guide.sections[step]!;
    this.printMarkdown(`✓ **${title}**`);
    for (const { question, answer, actual, right } of verdictsOfStep(lab, run, step)) {
      this.printMarkdown(
        `${this.questionText(guide.sections, question.name, run)} ${this.messages.compared(answer, formatValue(actual, this.language), right)}`,
      );
    }
    if (explanation) this.printLabText(lab, this.filled(explanation, run));
  }

  finished(run: Run, next: LabRow | undefined): void {
    this.printMarkdown(
      `**${this.messages.finished(formatValue(getMinutes(run), this.language))}**`,
    );
    if (next) this.suggest(next);
  }

  /** Names the lab to do next, and the command that starts it. */
  suggest({ number, name, title }: LabRow): void {
    this.printMarkdown(this.messages.next(title));
    this.printMarkdown(
      ["```", `flotilla lab start ${number.replace(/^0+/, "") || name}`, "```"].join("\n"),
    );
  }

  hints({ lab, guide }: FoundLab, run: Run, only: "all" | "last"): void {
    const { hints } = guide.sections[run.step]!;
    const count = run.hints.get(lab.spec.steps[run.step]!.name) ?? 0;
    if (count > hints.length) this.printMarkdown(this.messages.noHints);
    const first = only === "last" ? Math.min(count, hints.length) : 1;
    for (let number = first; number <= Math.min(count, hints.length); number++) {
      const hint = hints[number - 1];
      if (hint !== undefined) {
        this.printLabText(
          lab,
          `${this.messages.hint(number, hints.length)}: ${this.filled(hint, run)}`,
        );
      }
    }
  }

  private questionText(sections: readonly Section[], name: string, run: Run): string {
    return parseChoices(
      this.filled(
        sections.map(({ questions }) => questions[name]).find((text) => text !== undefined) ?? name,
        run,
      ),
    ).text;
  }

  private filled = (text: string, run: Run): string => fill(text, run, this.language);
}
