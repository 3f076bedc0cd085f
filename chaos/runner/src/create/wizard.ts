import { APP_ACTIONS, type App, type AppAnswers, composeApp, describeApp } from "./app.ts";
import { ACTIONS, type Answers, compose, LOADS, TARGETS } from "./compose.ts";

/** Prompts the user and resolves to the input. Undefined in non-interactive mode. */
export type Prompt = ((question: string) => Promise<string>) | undefined;

export class AnswerError extends Error {
  override name = "AnswerError";
}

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
  namespace: "--namespace",
  app: "--app",
  path: "--path",
  gap: "--gap",
};

export type FlagValues = Partial<Record<keyof typeof FLAGS, string>>;

/**
 * Prompts for the values that no flag provides, and generates the experiment.
 * @param findApps finds the applications of a namespace
 * @throws AnswerError if an answer is invalid, or missing in non-interactive mode
 */
export async function create(provided: FlagValues, prompt: Prompt, findApps: (namespace: string) => Promise<Record<string, App>>) {
  const targets = { ...TARGETS, app: { text: "your own application" } };
  const target = await choose("What do you want to break?", FLAGS.target, provided.target, targets, prompt);
  const unsupported = target === "app" ? (["load"] as const) : (["namespace", "app", "path", "gap"] as const);
  for (const name of unsupported)
    if (provided[name] !== undefined) throw new AnswerError(`${FLAGS[name]} cannot be used with --target ${target}`);
  if (target !== "app") {
    const answers = await complete({ ...provided, target }, prompt);
    return { name: answers.name, text: compose(answers), note: "" };
  }
  const answers = await completeApp(provided, prompt, findApps);
  return { name: answers.name, text: composeApp(answers), note: describeApp(answers.app, answers.path) };
}

async function completeApp(provided: FlagValues, prompt: Prompt, findApps: Parameters<typeof create>[2]): Promise<AppAnswers> {
  const namespace = await text("Which namespace is it in?", FLAGS.namespace, provided.namespace, "default", NAME, prompt);
  const apps = await findApps(namespace);
  if (Object.keys(apps).length === 0) {
    throw new AnswerError(`the namespace ${namespace} has no workload, and no Service that selects pods`);
  }
  const app = apps[await choose("Which one?", FLAGS.app, provided.app, apps, prompt)]!;
  const whyNoHttp = "whyNot" in app.http ? app.http.whyNot : undefined;
  for (const name of ["path", "gap"] as const) {
    if (whyNoHttp && provided[name] !== undefined) throw new AnswerError(`${FLAGS[name]} needs HTTP requests, but ${whyNoHttp}`);
  }
  const path = whyNoHttp ? "" : await text("Which HTTP path do its clients request?", FLAGS.path, provided.path, "/", /^\/\S*$/, prompt);
  const { action, duration } = await completeFault(provided, APP_ACTIONS, "Which fault should be injected into one of its pods?", prompt);
  const gap = whyNoHttp
    ? ""
    : await text("What is the longest acceptable outage for clients?", FLAGS.gap, provided.gap, "5s", DURATION, prompt);
  const end = await completeRecoveryAndName(provided, `${app.name.replaceAll(".", "-")}-${action}`, prompt);
  return { app, path, action, duration, gap, ...end };
}

/** Completes the answers for a cluster component. @throws AnswerError */
export async function complete(provided: Partial<Answers>, prompt: Prompt): Promise<Answers> {
  const target = await choose("What do you want to break?", FLAGS.target, provided.target, TARGETS, prompt);
  const fault = await completeFault(provided, TARGETS[target]!.actions, "How?", prompt);
  const load = await choose(
    "Which load should run during the experiment?",
    FLAGS.load,
    provided.load ?? (prompt ? undefined : "writes"),
    LOADS,
    prompt,
  );
  return { target, ...fault, load, ...(await completeRecoveryAndName(provided, `${target}-${fault.action}`, prompt)) };
}

async function completeFault(provided: FlagValues, actions: readonly string[], question: string, prompt: Prompt) {
  const possible = Object.fromEntries(actions.map((name) => [name, ACTIONS[name]!]));
  const action = await choose(question, FLAGS.action, provided.action, possible, prompt);
  const { lasts } = ACTIONS[action]!;
  if (!lasts && provided.duration !== undefined)
    throw new AnswerError(`${FLAGS.duration} cannot be used with --action ${action}, which is instantaneous`);
  return { action, duration: lasts ? await text("For how long?", FLAGS.duration, provided.duration, "10s", DURATION, prompt) : "" };
}

async function completeRecoveryAndName(provided: FlagValues, defaultName: string, prompt: Prompt) {
  const recovery = await text("What is the maximum recovery time?", FLAGS.recovery, provided.recovery, "1m", DURATION, prompt);
  return { recovery, name: await text("What is the experiment called?", FLAGS.name, provided.name, defaultName, NAME, prompt) };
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
  const value = provided ?? (prompt ? (await prompt(`${question} [${defaultValue}]: `)).trim() || defaultValue : defaultValue);
  if (pattern.test(value)) return value;
  if (provided !== undefined || !prompt) throw new AnswerError(`${flag} can't be "${value}"`);
  return text(question, flag, undefined, defaultValue, pattern, prompt);
}
