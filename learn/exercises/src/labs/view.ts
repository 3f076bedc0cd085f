import { isCorrect } from "./answers.ts";
import { getCorrectAnswer, verdictsOfStep } from "./grading.ts";
import { fill, formatValue, type Guide, parseChoices, type Section } from "./guide.ts";
import { getMinutes, type Run } from "./journal.ts";
import {
  getNamespace,
  type Lab,
  type Language,
  type Picture,
  type Question,
  type Step,
} from "./lab.ts";

/**
 * The learner's view of a lab. All texts are Markdown, with values and measurements substituted.
 */
export interface LabView {
  name: string;
  namespace: string;
  /** What the dashboard shows in the current step, or in the last one if all are done. */
  shows: Picture;
  title: string;
  intro: string;
  /** The number of all steps. */
  count: number;
  /** The completed steps and the current one. */
  steps: StepView[];
  /** How long the learner took, if all steps are done. */
  minutes?: string;
}

export interface StepView {
  title: string;
  text: string;
  questions: QuestionView[];
  /** The hints that the learner has requested. */
  hints: string[];
  hasMoreHints: boolean;
  /** The step's graded predictions and explanation, which are set once it is complete. */
  result?: { predictions: PredictionView[]; explanation: string };
}

export interface QuestionView {
  name: string;
  text: string;
  /** The answers to choose from. Empty if the learner types the answer. */
  choices: string[];
  /** Whether this is a prediction, for which any answer is accepted. */
  isPrediction: boolean;
  /** The last answer, and whether the cluster shows something else. */
  answer?: string;
  isWrong: boolean;
}

/** A prediction and the actual result. */
export interface PredictionView {
  question: string;
  answer: string;
  actual: string;
  right: boolean;
}

const SHORTCUTS: Record<Language, { on: (names: string) => string; none: string }> = {
  en: {
    on: (names) =>
      `Failover shortcuts: ${names}. With these, this cluster recovers faster than a production cluster.`,
    none: "Failover shortcuts: none. Elections and timeouts take as long as in a kubeadm cluster.",
  },
  es: {
    on: (names) =>
      `Atajos de failover: ${names}. Con ellos, este clúster se recupera antes que uno de producción.`,
    none: "Atajos de failover: ninguno. Las elecciones y los timeouts duran lo mismo que en un clúster de kubeadm.",
  },
};

/**
 * Returns a lab's introduction as Markdown, followed by the failover shortcuts that affect its
 * measurements.
 */
export function formatIntro({ spec }: Lab, { intro }: Guide, run: Run, language: Language): string {
  const text = fill(intro, run, language);
  // A lab with its own hosts doesn't measure this cluster.
  if (spec.needs.createsHosts) return text;
  const { on, none } = SHORTCUTS[language];
  return `${text}\n\n${run.failoverShortcuts.length > 0 ? on(run.failoverShortcuts.join(", ")) : none}`.trim();
}

export function buildLabView(lab: Lab, guide: Guide, run: Run, language: Language): LabView {
  const { steps } = lab.spec;
  const filled = (text: string) => fill(text, run, language);
  const texts = Object.assign({}, ...guide.sections.map(({ questions }) => questions)) as Record<
    string,
    string
  >;
  const getText = ({ name }: Question) => parseChoices(filled(texts[name] ?? name));

  const viewOfStep = (
    step: Step,
    { title, text, hints, explanation }: Section,
    index: number,
  ): StepView => {
    const read = run.hints.get(step.name) ?? 0;

    const question = (of: Question): QuestionView => {
      const answer = run.answers.get(of.name)?.value;
      const isPrediction = step.predict.includes(of);
      const actual = isPrediction ? undefined : getCorrectAnswer(of, run);
      const isWrong =
        answer !== undefined && actual !== undefined && !isCorrect(answer, actual, of);
      return {
        name: of.name,
        ...getText(of),
        isPrediction,
        ...(answer !== undefined && { answer }),
        isWrong,
      };
    };

    const predictions = () =>
      verdictsOfStep(lab, run, index).map(({ question, answer, actual, right }) => ({
        question: getText(question).text,
        answer,
        actual: formatValue(actual, language),
        right,
      }));

    return {
      title,
      text: filled(text),
      questions: [...step.predict, ...step.ask].map(question),
      hints: hints.slice(0, read).map(filled),
      hasMoreHints: read < hints.length,
      ...(index < run.step && {
        result: { predictions: predictions(), explanation: filled(explanation) },
      }),
    };
  };

  return {
    name: lab.name,
    namespace: getNamespace(lab.name),
    shows: (steps[run.step] ?? steps.at(-1))?.shows ?? lab.spec.shows,
    title: guide.title,
    intro: formatIntro(lab, guide, run, language),
    count: steps.length,
    steps: steps.slice(0, run.step + 1).map((step, i) => viewOfStep(step, guide.sections[i]!, i)),
    ...(run.step === steps.length && { minutes: formatValue(getMinutes(run), language) }),
  };
}
