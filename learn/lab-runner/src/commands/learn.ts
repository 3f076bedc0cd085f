import { sleep } from "@flotilla/base";
import { judge, type Question, type Run, replay, truthOf } from "@flotilla/labs";
import { HostLoad, type LoadSummary } from "@flotilla/process";
import { TutorError } from "../errors.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { currentOf, journalAt } from "../lab/prepare.ts";
import type { MachineDesk } from "../machine/machine-desk.ts";
import type { Journal } from "../record/journal.ts";
import { Conductor } from "../run/conductor.ts";
import { watch } from "../run/watch.ts";
import type { Screen } from "../screen/screen.ts";
import type { Command } from "./command.ts";

/** How long a one-shot check observes the cluster before it reports a step as incomplete. */
const LOOK_MS = 1_500;
/** Timeout for the step's command, which takes longer on a loaded host. */
const COMMAND_LIMIT_MS = 20_000;

function open(desk: MachineDesk): { found: FoundLab; journal: Journal } {
  const { folder, journal, preparing } = currentOf(desk);
  if (desk.isAlive(preparing)) throw new TutorError((words) => words.stillPreparing);
  if (preparing) throw new TutorError((words) => words.notPrepared);
  return { found: desk.load(folder), journal: journalAt(desk, journal) };
}

/** Prints completed steps and what the current step requires. Exits with 0 only if the lab is complete. */
export const check: Command = async ({ desk, screen, input, signal }) => {
  const { found, journal } = open(desk);
  const { config } = desk;
  const steps = found.lab.spec.steps.length;
  const before = replay(found.lab, journal.read());
  if (config.watch && before.step < steps) {
    const finished = await watch({ desk, screen, input: config.terminal ? input : undefined, signal }, found, journal);
    return finished ? 0 : 1;
  }
  const { missing, unseen, load } = await look(desk, found, journal);
  const run = replay(found.lab, journal.read());
  if (config.json) {
    const names = found.lab.spec.steps.map(({ name }) => name);
    screen.raw(
      `${JSON.stringify({ lab: found.lab.name, step: names[run.step] ?? null, done: names.slice(0, run.step), missing }, null, 2)}\n`,
    );
    return run.step === steps ? 0 : 1;
  }
  tellProgress(screen, found, before, run);
  if (run.step === steps) return 0;
  for (const kind of new Set(missing.map((each) => each.kind))) {
    // The state is unknown if the cluster could not be observed.
    const text = kind === "state" && unseen.length > 0 ? screen.words.unseen(unseen.join("; ")) : screen.words.missing[kind];
    screen.say(`▸ ${text}`);
  }
  if (load.isBusy) screen.say(screen.words.busy(load));
  if (found.lab.spec.steps[run.step]?.probes.length) screen.say(screen.words.measured);
  return 1;
};

interface Look {
  missing: ReturnType<Conductor["missing"]>;
  /** Sources that could not be observed. */
  unseen: string[];
  load: LoadSummary;
}

/** Observes the cluster briefly, unless another process is already watching the lab. */
async function look(desk: MachineDesk, { lab }: FoundLab, journal: Journal): Promise<Look> {
  const load = new HostLoad(desk.ports.clock);
  if (desk.isWatched) {
    await sleep(desk.ports.clock, LOOK_MS / 3);
    load.stop();
    return { missing: [], unseen: [], load: load.summary() };
  }
  const conductor = new Conductor(desk, lab, journal);
  try {
    const isDone = (run: Run) => run.step === lab.spec.steps.length;
    await conductor.until(isDone, AbortSignal.timeout(LOOK_MS));
    await conductor.until((run) => isDone(run) || conductor.hasOutput, AbortSignal.timeout(COMMAND_LIMIT_MS));
    return { missing: conductor.missing(), unseen: conductor.unseen, load: load.summary() };
  } finally {
    load.stop();
    conductor.close();
  }
}

/** Observes the cluster briefly, until the correct answers to these questions are known. Resolves to the run's state. */
async function findTruth(desk: MachineDesk, { lab }: FoundLab, journal: Journal, questions: readonly Question[]): Promise<Run> {
  const isKnown = (run: Run) => questions.every((question) => truthOf(question, run) !== undefined);
  // Another watcher may have completed the step already, so the journal is always read.
  const conductor = new Conductor(desk, lab, journal, false);
  try {
    await conductor.until(isKnown, AbortSignal.timeout(LOOK_MS));
    return conductor.run;
  } finally {
    conductor.close();
  }
}

function tellProgress(screen: Screen, found: FoundLab, before: Run, run: Run): void {
  for (let step = before.step; step < run.step; step++) screen.done(found, step, run);
  if (run.step < found.lab.spec.steps.length) screen.step(found, run);
  else screen.finished(run);
}

/** Answers questions of the current step: `flotilla lab answer leader=cp2 seconds=1`. */
export const answer: Command = async ({ desk, screen }) => {
  const { found, journal } = open(desk);
  const run = replay(found.lab, journal.read());
  const { predict = [], ask = [] } = found.lab.spec.steps[run.step] ?? {};
  const given: { question: Question; value: string }[] = [];
  for (const argument of desk.config.args) {
    const [, name = argument, value = ""] = /^(\w+)=(.*)$/s.exec(argument) ?? [];
    const question = [...predict, ...ask].find((each) => each.name === name);
    if (!question || value.trim() === "")
      throw new TutorError(screen.words.noQuestion(name, [...predict, ...ask].map((each) => `${each.name}=…`).join(" ")));
    journal.append([{ at_ms: desk.ports.clock.now(), type: "answered", question: name, value }]);
    if (ask.includes(question)) given.push({ question, value });
  }
  if (given.length === 0) {
    screen.say(screen.words.predicted);
    return 0;
  }
  const later = await findTruth(
    desk,
    found,
    journal,
    given.map(({ question }) => question),
  );
  const truths = given.map(({ question, value }) => ({ question, value, truth: truthOf(question, later) }));
  const wrong = truths.filter(({ question, value, truth }) => truth !== undefined && !judge(value, truth, question.within));
  const isJudged = truths.every(({ truth }) => truth !== undefined);
  screen.say(wrong.length > 0 ? screen.words.wrong : isJudged ? screen.words.right : screen.words.unjudged);
  return wrong.length > 0 ? 1 : 0;
};

/** Prints the next hint for the current step, after those already shown. */
export const hint: Command = async ({ desk, screen }) => {
  const { found, journal } = open(desk);
  const step = found.lab.spec.steps[replay(found.lab, journal.read()).step];
  if (!step) return check({ desk, screen, input: process.stdin, signal: AbortSignal.abort() });
  journal.append([{ at_ms: desk.ports.clock.now(), type: "hinted", step: step.name }]);
  screen.hints(found, replay(found.lab, journal.read()), "all");
  return 0;
};
