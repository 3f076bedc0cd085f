import { FAULTS, type FaultName } from "@flotilla/faults";
import { AnswerError } from "./answer-error.ts";
import { type Answers, LOADS, TARGETS } from "./compose.ts";

/** Prompts the user and resolves to the input. Undefined in non-interactive mode. */
export type Prompt = ((question: string) => Promise<string>) | undefined;

const DURATION = /^(\d+(\.\d+)?(ms|s|m|h))+$/;
const NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** The flags of `flotilla chaos new`, by the field that they set. */
const FLAGS = {
  name: "--experiment",
  target: "--target",
  action: "--action",
  duration: "--for",
  load: "--load",
  recovery: "--recovery",
};

export type FlagValues = Partial<Record<keyof typeof FLAGS, string>>;

/**
 * Prompts for the values that no flag provides.
 * @throws AnswerError if an answer is invalid, or missing in non-interactive mode
 */
export async function complete(provided: FlagValues, prompt: Prompt): Promise<Answers> {
  const target = await choose(
    "What do you want to break?",
    FLAGS.target,
    provided.target,
    TARGETS,
    prompt,
  );
  const fault = await completeFault(provided, TARGETS[target]!.actions, prompt);
  const load = await choose(
    "Which load should run during the experiment?",
    FLAGS.load,
    provided.load ?? (prompt ? undefined : "writes"),
    LOADS,
    prompt,
  );
  return {
    target,
    ...fault,
    load,
    ...(await completeRecoveryAndName(provided, `${target}-${fault.action}`, prompt)),
  };
}

async function completeFault(provided: FlagValues, actions: readonly FaultName[], prompt: Prompt) {
  const possible = Object.fromEntries(
    actions.map((name) => [name, { text: FAULTS[name].summary }]),
  );
  const action = (await choose(
    "How?",
    FLAGS.action,
    provided.action,
    possible,
    prompt,
  )) as FaultName;

  const lasts = !FAULTS[action].isInstant;
  if (!lasts && provided.duration !== undefined) {
    throw new AnswerError(
      `${FLAGS.duration} cannot be used with --action ${action}, which is instantaneous`,
    );
  }
  return {
    action,
    duration: lasts
      ? await text("For how long?", FLAGS.duration, provided.duration, "10s", DURATION, prompt)
      : "",
  };
}

async function completeRecoveryAndName(provided: FlagValues, defaultName: string, prompt: Prompt) {
  const recovery = await text(
    "What is the maximum recovery time?",
    FLAGS.recovery,
    provided.recovery,
    "1m",
    DURATION,
    prompt,
  );
  return {
    recovery,
    name: await text(
      "What is the experiment called?",
      FLAGS.name,
      provided.name,
      defaultName,
      NAME,
      prompt,
    ),
  };
}

async function choose(
  question: string,
  flag: string,
  provided: string | undefined,
  choices: Readonly<Record<string, { text: string }>>,
  prompt: Prompt,
) {
  const names = Object.keys(choices);
  const all = Object.entries(choices)
    .map(([name, { text }], i) => `  ${i + 1}. ${text} (${name})\n`)
    .join("");
  const pick = (answer: string) => (names.includes(answer) ? answer : names[Number(answer) - 1]);
  if (provided !== undefined) {
    if (names.includes(provided)) return provided;
    throw new AnswerError(`${flag} can't be "${provided}" here; use ${names.join(", ")}`);
  }
  if (!prompt) throw new AnswerError(`specify ${flag} with one of ${names.join(", ")}`);
  for (;;) {
    const chosen = pick((await prompt(`${question}\n${all}[1]: `)).trim() || "1");
    if (chosen) return chosen;
  }
}

async function text(
  question: string,
  flag: string,
  provided: string | undefined,
  defaultValue: string,
  pattern: RegExp,
  prompt: Prompt,
): Promise<string> {
  const value =
    provided ??
    (prompt
      ? (await prompt(`${question} [${defaultValue}]: `)).trim() || defaultValue
      : defaultValue);
  if (pattern.test(value)) return value;
  if (provided !== undefined || !prompt) throw new AnswerError(`${flag} can't be "${value}"`);
  return text(question, flag, undefined, defaultValue, pattern, prompt);
}
