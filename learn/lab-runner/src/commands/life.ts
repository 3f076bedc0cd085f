import { table } from "@flotilla/base";
import { replay } from "@flotilla/labs";
import { begin, currentOf, end, namespaceOf } from "../lab/prepare.ts";
import { progressOf } from "../lab/progress.ts";
import { findLab } from "../machine/lab-folders.ts";
import { watch } from "../run/watch.ts";
import type { Command, CommandPorts } from "./command.ts";

/** Lists all labs with the learner's progress. */
export const ls: Command = async ({ desk, screen }) => {
  const rows = progressOf(desk);
  const { listHead, minutes } = screen.words;
  const cells = rows.map((row) => [row.number, row.name, row.title, minutes(row.minutes), `${row.done}/${row.steps}`]);
  screen.raw(desk.config.json ? `${JSON.stringify(rows, null, 2)}\n` : table([listHead, ...cells]));
  return 0;
};

/** Sets up a lab and, if attached to a TTY, runs it interactively. */
async function conduct(ports: CommandPorts, folder: string): Promise<number> {
  const { desk, screen, input, signal } = ports;
  const found = desk.load(folder);
  const journal = await begin(desk, found, desk.archive, screen.raw.bind(screen));
  const run = replay(found.lab, journal.read());
  screen.intro(found, run);
  screen.say(screen.words.namespace(namespaceOf(found.lab.name)));
  if (!desk.config.terminal) {
    screen.step(found, run);
    return 0;
  }
  screen.say(screen.words.secondTerminal);
  const finished = await watch({ desk, screen, input, signal }, found, journal);
  if (!finished) screen.say(desk.ongoing() ? screen.words.watchAgain : screen.words.stopped);
  return 0;
}

export const start: Command = (ports) => conduct(ports, findLab(ports.desk.config.labs, ports.desk.config.args[0]!));

/** Restarts the current lab. */
export const reset: Command = (ports) => conduct(ports, currentOf(ports.desk).folder);

export const stop: Command = async ({ desk, screen }) => {
  screen.say((await end(desk)) ? screen.words.stopped : screen.words.nothingToStop);
  return 0;
};
