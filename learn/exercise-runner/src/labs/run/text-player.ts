import { sleep, waitFor, withTimeout } from "@flotilla/base";
import {
  fill,
  getNamespace,
  type Lab,
  listCommands,
  type Section,
  type Step,
} from "@flotilla/exercises/labs";
import type { LabEnvironment } from "../lab/environment.ts";
import { mustRun, type ScriptResult, type Scripts } from "../lab/scripts.ts";
import type { Journal } from "../record/journal.ts";
import type { ProgressTracker } from "./progress-tracker.ts";
import { Terminal } from "./terminal.ts";

/** How long a step's probes run before its first command. */
const WARM_UP_MS = 2000;
/** How long a learner keeps repeating a command that fails, for example until a pod has started. */
const PATIENCE_MS = 20_000;
const REPEAT_INTERVAL_MS = 1000;
/** When a learner presses Ctrl-C in a command that watches or hangs. */
const INTERRUPT_SECONDS = 5;
/** How long any other command may take. The slowest is `kubeadm upgrade apply`. */
const COMMAND_TIMEOUT_MS = 600_000;
/** How long a learner waits for what the text has announced. */
const WAIT_TIMEOUT_MS = 180_000;
/** How many characters of output scripts get. They must fit into an environment variable. */
const MAX_PRINTED = 30_000;
/** The exit codes of an interrupted command, with the `timeout` of coreutils and of BusyBox. */
const INTERRUPTED = [124, 143];
/** The shell's exit code for a command that doesn't exist. */
const NOT_FOUND = 127;

const WATCHES = /^kubectl\b.* (--watch|-w|watch|logs .*(-f|--follow))( |$)/;

/**
 * Plays a lab from its text, as a learner with one terminal does: it makes a step's predictions,
 * types its commands block by block, and answers its questions.
 */
export class TextPlayer {
  private readonly labEnv: LabEnvironment;
  private readonly lab: Lab;
  private readonly journal: Journal;
  private readonly tracker: ProgressTracker;
  private readonly signal: AbortSignal;
  private readonly terminal: Terminal;
  /** The end of what the commands of the current step and of the earlier ones have printed. */
  readonly screen = { printed: "", printedBefore: "" };

  constructor(
    labEnv: LabEnvironment,
    lab: Lab,
    journal: Journal,
    tracker: ProgressTracker,
    signal: AbortSignal,
  ) {
    this.labEnv = labEnv;
    this.lab = lab;
    this.journal = journal;
    this.tracker = tracker;
    this.signal = signal;
    this.terminal = new Terminal(this.open({}));
  }

  /**
   * Plays the current step.
   * @param readingMs how long the learner reads between two blocks
   * @throws Error if a command fails, if the step names a part that is in no command, if it is done
   *   before the learner has reached its last block, or if it leaves the learner on a node
   */
  async play(step: Step, section: Section, readingMs: number): Promise<void> {
    const { clock } = this.labEnv.deps;
    const index = this.tracker.run.step;
    const blocks = listCommands(section.text);
    const parts = [...Object.keys(step.blanks), ...Object.keys(step.waitBefore), ...step.mayFail];
    const unused = parts.find((part) => !blocks.flat().some((command) => command.includes(part)));
    if (unused) throw new Error(`no command in step "${step.name}" contains "${unused}"`);

    const { screen } = this;
    screen.printedBefore = (screen.printedBefore + screen.printed).slice(-MAX_PRINTED);
    screen.printed = "";

    const predict = () => {
      for (const { name } of step.predict) this.answer(name, "no idea");
    };
    // In a step that changes nothing, the commands show what the learner bases a prediction on.
    const onlyLooks = step.done === undefined && step.record.every(({ when }) => !when);
    if (!onlyLooks) predict();

    for (const [i, commands] of blocks.entries()) {
      await sleep(clock, i === 0 ? WARM_UP_MS : readingMs, this.signal);
      for (const [j, command] of commands.entries()) {
        await this.waitBefore(step, command);
        if (j === 0 && this.tracker.run.step > index) {
          throw new Error(`step "${step.name}" was done before the learner had typed: ${command}`);
        }
        await this.type(step, await this.fillIn(step, command));
      }
    }
    if (this.terminal.openedBy) {
      throw new Error(
        `step "${step.name}" ends in a shell where \`flotilla lab\` doesn't work: ${this.terminal.openedBy}`,
      );
    }

    if (onlyLooks) predict();
    for (const [question, script] of Object.entries(step.answers)) {
      this.answer(question, await this.findOut(step, question, script));
    }
  }

  private async waitBefore(step: Step, command: string): Promise<void> {
    const { signal } = this;
    const polling = { timeoutMs: WAIT_TIMEOUT_MS, intervalMs: REPEAT_INTERVAL_MS, signal };
    for (const [part, script] of Object.entries(step.waitBefore)) {
      if (!command.includes(part)) continue;
      const hasHappened = async () => (await this.openForAuthor().run(script)).code === 0;
      if (await waitFor(this.labEnv.deps.clock, polling, hasHappened)) continue;
      throw new Error(`in step "${step.name}", the learner waited in vain before: ${command}`);
    }
  }

  /** Replaces a command's placeholders with the run's values, and its blanks with the learner's. */
  private async fillIn(step: Step, command: string): Promise<string> {
    let filled = fill(command, this.tracker.run, "en");
    for (const [blank, script] of Object.entries(step.blanks)) {
      if (!filled.includes(blank)) continue;
      const value = await this.findOut(step, blank, script);
      filled = filled.replaceAll(blank, () => value);
    }
    return filled;
  }

  private async type(step: Step, command: string): Promise<void> {
    const mayFail = step.mayFail.some((part) => command.includes(part));
    const isInterrupted = WATCHES.test(command) || (mayFail && command.startsWith("kubectl "));
    const script = isInterrupted ? `timeout ${INTERRUPT_SECONDS} ${command}` : command;
    const isAcceptable = ({ code }: ScriptResult) =>
      code === 0 ||
      (mayFail && code !== NOT_FOUND) ||
      (isInterrupted && INTERRUPTED.includes(code));

    const { signal, terminal, screen } = this;
    let result = await terminal.run(script);
    if (!isAcceptable(result)) {
      const polling = { timeoutMs: PATIENCE_MS, intervalMs: REPEAT_INTERVAL_MS, signal };
      await waitFor(this.labEnv.deps.clock, polling, async () => {
        result = await terminal.run(script);
        return isAcceptable(result);
      });
    }

    if (!isAcceptable(result)) {
      const printed = (result.errors || result.output).trim();
      throw new Error(
        `in step "${step.name}", this command exited with code ${result.code}: ${command}\n${printed}`,
      );
    }
    const printed = `${screen.printed}${result.output}${result.errors}`;
    screen.printed = printed.replaceAll("\0", "").slice(-MAX_PRINTED);
  }

  /** Runs one of the author's scripts that print what a learner reads off the screen. */
  private async findOut(step: Step, name: string, script: string): Promise<string> {
    const what = `the script for "${name}" in step "${step.name}"`;
    return (await mustRun(what, script, this.openForAuthor())).trim();
  }

  private openForAuthor(): Scripts {
    const { values, recorded } = this.tracker.run;
    return this.open({ ...values, ...recorded, ...this.screen });
  }

  private open(variables: Readonly<Record<string, unknown>>): Scripts {
    const scripts = this.labEnv.scripts(getNamespace(this.lab.name), variables);
    return {
      run: (script) =>
        withTimeout(this.labEnv.deps.clock, COMMAND_TIMEOUT_MS, async (timeout) => {
          const [result] = await Promise.allSettled([
            scripts.run(script, AbortSignal.any([timeout, this.signal])),
          ]);
          if (timeout.aborted) {
            throw new Error(
              `this command didn't end within ${COMMAND_TIMEOUT_MS / 1000} s: ${script}`,
            );
          }
          if (result.status === "rejected") throw result.reason;
          return result.value;
        }),
    };
  }

  private answer(question: string, value: string): void {
    const atMs = this.labEnv.deps.clock.now();
    this.journal.append([{ atMs, type: "answered", question, value }]);
  }
}
