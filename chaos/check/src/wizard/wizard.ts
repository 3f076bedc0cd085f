import { assert } from "@flotilla/base";
import { FAULTS, type FaultName } from "@flotilla/faults";
import { AnswerError } from "./answer-error.ts";
import { APP_ACTIONS, type App, type AppAnswers, composeApp, describeApp } from "./app.ts";
import { type Answers, compose, LOADS, TARGETS } from "./compose.ts";
import {
  composeDatabase,
  databaseActions,
  describeFault,
  proposedDuration,
  proposedRecovery,
} from "./database.ts";
import { type Recognized, recognize } from "./recognize.ts";
import type { Asker } from "./systems/detector.ts";

/** Prompts the user and resolves to the input. Undefined in non-interactive mode. */
export type Prompt = ((question: string) => Promise<string>) | undefined;

const DURATION = /^(\d+(\.\d+)?(ms|s|m|h))+$/;
const NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** The maximum length of an experiment's name before the action is appended. */
const MAX_NAME_STEM = 50;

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
  system: "--system",
  service: "--service",
  secret: "--secret",
};
const APP_FLAGS = ["namespace", "app", "path", "gap", "system", "service", "secret"] as const;

export type FlagValues = Partial<Record<keyof typeof FLAGS, string>>;

/**
 * Prompts for the values that no flag provides, and generates the experiment.
 * @param findApps finds the applications of a namespace
 * @throws AnswerError if an answer is invalid, or missing in non-interactive mode
 */
export async function create(
  provided: FlagValues,
  prompt: Prompt,
  findApps: (namespace: string) => Promise<Record<string, App>>,
) {
  const targets = { ...TARGETS, app: { text: "your own application" } };
  const implied = APP_FLAGS.some((name) => provided[name] !== undefined) ? "app" : undefined;
  const target = await choose(
    "What do you want to break?",
    FLAGS.target,
    provided.target ?? implied,
    targets,
    prompt,
  );

  const unsupported = target === "app" ? (["load"] as const) : APP_FLAGS;
  for (const name of unsupported) {
    if (provided[name] !== undefined) {
      throw new AnswerError(`${FLAGS[name]} cannot be used with --target ${target}`);
    }
  }

  if (target !== "app") {
    const answers = await complete({ ...provided, target }, prompt);
    return { name: answers.name, text: compose(answers), note: "" };
  }

  const app = await chooseApp(provided, prompt, findApps);
  const recognized = await recognize(app, createAsker(provided, prompt));
  if (recognized) return createForDatabase(app, recognized, provided, prompt);

  const answers = await completeApp(app, provided, prompt);
  return {
    name: answers.name,
    text: composeApp(answers),
    note: describeApp(answers.app, answers.path),
  };
}

/**
 * Creates the `Asker` for ambiguous choices. Without a terminal, the error has the question and the
 * evidence for each answer.
 */
const createAsker = (provided: FlagValues, prompt: Prompt): Asker => ({
  provided,
  async ask(topic, question, choices) {
    if (prompt || provided[topic] !== undefined) {
      return choose(question, FLAGS[topic], provided[topic], choices, prompt);
    }
    const answers = Object.entries(choices).map(
      ([name, { text }]) => `\n  ${FLAGS[topic]} ${name}   (${text})`,
    );
    throw new AnswerError(`${question} Specify one of:${answers.join("")}`);
  },
});

async function createForDatabase(
  app: App,
  recognized: Recognized,
  provided: FlagValues,
  prompt: Prompt,
) {
  if (provided.path !== undefined) {
    throw new AnswerError(`${FLAGS.path} needs HTTP requests; use it with ${FLAGS.system} none`);
  }
  const findings = recognized.notes.map((note) => `${note}\n`).join("");
  const actions = databaseActions(recognized);
  const isAsked = prompt !== undefined && provided.action === undefined;
  // The findings come before the first question that depends on them.
  const question = `${findings}Which fault should be injected?`;
  const proposed = { ...(!prompt && { action: actions[0] ?? "" }), ...provided };
  const fault = await completeFault(proposed, actions, question, prompt, (action) =>
    proposedDuration(recognized, action),
  );
  const gap =
    provided.gap === undefined ? "" : await text("", FLAGS.gap, provided.gap, "", DURATION, prompt);
  const end = await completeRecoveryAndName(
    provided,
    buildDefaultName(app, fault.action),
    prompt,
    proposedRecovery(fault.duration),
  );
  const answers = { app, recognized, gap, ...fault, ...end };
  const others = actions.filter((action) => action !== fault.action).join(", ");
  const plan = `The experiment checks the acknowledged writes. Its fault: ${describeFault(answers)}.\nOther faults for ${FLAGS.action}: ${others}. \`chaos explore\` also accepts this file.\n`;
  return { name: end.name, text: composeDatabase(answers), note: isAsked ? plan : findings + plan };
}

const buildDefaultName = ({ name }: App, action: string): string =>
  `${name.replaceAll(".", "-").slice(0, MAX_NAME_STEM)}-${action}`;

async function chooseApp(
  provided: FlagValues,
  prompt: Prompt,
  findApps: Parameters<typeof create>[2],
): Promise<App> {
  const namespace = await text(
    "Which namespace is it in?",
    FLAGS.namespace,
    provided.namespace,
    "default",
    NAME,
    prompt,
  );
  const apps = await findApps(namespace);
  if (Object.keys(apps).length === 0) {
    throw new AnswerError(
      `the namespace ${namespace} has no workload, and no Service that selects pods`,
    );
  }
  const app = apps[await choose("Which one?", FLAGS.app, provided.app, apps, prompt)];
  assert(app, "the answer is one of the choices");
  return app;
}

async function completeApp(app: App, provided: FlagValues, prompt: Prompt): Promise<AppAnswers> {
  const whyNoHttp = "whyNot" in app.http ? app.http.whyNot : undefined;
  for (const name of ["path", "gap"] as const) {
    if (whyNoHttp && provided[name] !== undefined) {
      throw new AnswerError(`${FLAGS[name]} needs HTTP requests, but ${whyNoHttp}`);
    }
  }

  const path = whyNoHttp
    ? ""
    : await text(
        "Which HTTP path do its clients request?",
        FLAGS.path,
        provided.path,
        "/",
        /^\/\S*$/,
        prompt,
      );

  const { action, duration } = await completeFault(
    provided,
    APP_ACTIONS,
    "Which fault or operation should it get?",
    prompt,
  );

  const gap = whyNoHttp
    ? ""
    : await text(
        "What is the longest acceptable outage for clients?",
        FLAGS.gap,
        provided.gap,
        "5s",
        DURATION,
        prompt,
      );

  const end = await completeRecoveryAndName(provided, buildDefaultName(app, action), prompt);
  return { app, path, action, duration, gap, ...end };
}

/**
 * Completes the answers for a cluster component.
 * @throws AnswerError
 */
export async function complete(provided: FlagValues, prompt: Prompt): Promise<Answers> {
  const target = await choose(
    "What do you want to break?",
    FLAGS.target,
    provided.target,
    TARGETS,
    prompt,
  );
  const fault = await completeFault(provided, TARGETS[target]!.actions, "How?", prompt);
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

async function completeFault(
  provided: FlagValues,
  actions: readonly FaultName[],
  question: string,
  prompt: Prompt,
  getDuration = (_action: FaultName) => "10s",
) {
  const possible = Object.fromEntries(
    actions.map((name) => [name, { text: FAULTS[name].summary }]),
  );
  const action = (await choose(
    question,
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
      ? await text(
          "For how long?",
          FLAGS.duration,
          provided.duration,
          getDuration(action),
          DURATION,
          prompt,
        )
      : "",
  };
}

async function completeRecoveryAndName(
  provided: FlagValues,
  defaultName: string,
  prompt: Prompt,
  defaultRecovery = "1m",
) {
  const recovery = await text(
    "What is the maximum recovery time?",
    FLAGS.recovery,
    provided.recovery,
    defaultRecovery,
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
