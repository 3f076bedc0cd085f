import { table } from "@flotilla/base";
import { getNamespace, type LabRow, nextLab, replay, TOPICS } from "@flotilla/exercises/labs";
import { findLab } from "../host/lab-dirs.ts";
import { getCurrentLab, setUpLab, tearDownLab } from "../lab/prepare.ts";
import { getProgress } from "../lab/progress.ts";
import { ProgressTracker } from "../run/progress-tracker.ts";
import { watch } from "../run/watch.ts";
import type { Command, CommandDeps } from "./command.ts";

/** How long `start` waits for the observer, which must see the state before the first command. */
const OBSERVER_START_MS = 15_000;

/** Lists all labs in the suggested order, with the learner's progress. */
export const ls: Command = async ({ labEnv, screen }) => {
  const rows = getProgress(labEnv);
  if (labEnv.config.json) {
    screen.raw(`${JSON.stringify(rows, null, 2)}\n`);
    return 0;
  }
  const { listHead, minutes } = screen.messages;
  // Some outages have numbers among the other labs.
  const isOutage = ({ topic }: LabRow) => topic === TOPICS.outages[labEnv.language];
  const grouped = [...rows.filter((row) => !isOutage(row)), ...rows.filter(isOutage)];
  const cells = grouped.map((row) => [
    row.number,
    row.name,
    row.topic,
    row.level,
    minutes(row.minutes),
    `${row.done}/${row.steps}`,
    row.title,
  ]);
  screen.raw(`${table([listHead, ...cells])}\n`);
  const next = nextLab(rows);
  if (next) screen.suggest(next);
  return 0;
};

/** Sets up a lab and, if attached to a TTY, runs it interactively. */
async function runLab(deps: CommandDeps, dir: string): Promise<number> {
  const { labEnv, screen, input, signal } = deps;
  const found = labEnv.load(dir);
  const journal = await setUpLab(labEnv, found, labEnv.archive, screen.raw.bind(screen));
  const run = replay(found.lab, journal.read());
  screen.intro(found, run);
  screen.printMarkdown(screen.messages.namespace(getNamespace(found.lab.name)));
  if (!labEnv.config.terminal) {
    const tracker = new ProgressTracker(labEnv, found.lab, journal);
    await tracker.until(() => tracker.report !== undefined, AbortSignal.timeout(OBSERVER_START_MS));
    screen.step(found, run);
    screen.printMarkdown(screen.messages.keepsRunning);
    return 0;
  }
  screen.printMarkdown(screen.messages.secondTerminal);
  const finished = await watch({ labEnv, screen, input, signal }, found, journal);
  if (!finished) {
    screen.printMarkdown(
      labEnv.activeLab() ? screen.messages.keepsRunning : screen.messages.stopped,
    );
  }
  return 0;
}

export const start: Command = (deps) =>
  runLab(deps, findLab(deps.labEnv.config.labs, deps.labEnv.config.args[0]!));

/** Restarts the current lab. */
export const reset: Command = (deps) => runLab(deps, getCurrentLab(deps.labEnv).dir);

export const stop: Command = async ({ labEnv, screen }) => {
  screen.printMarkdown(
    (await tearDownLab(labEnv)) ? screen.messages.stopped : screen.messages.nothingToStop,
  );
  return 0;
};
