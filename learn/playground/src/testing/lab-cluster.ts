import { findLabDir, runSolution } from "@flotilla/exercise-runner/labs/core";
import { Classroom, type LabFiles } from "../labs/classroom.ts";
import { BrowserLabEnvironment } from "../labs/environment.ts";
import { BrowserArchive, NO_STORAGE } from "../labs/storage.ts";
import { StartedPlayground } from "./started-playground.ts";

/** A lab's total timeout, in simulated time. */
const TIMEOUT_MS = 10 * 60_000;
/** How long a step may take after its solution. */
const STEP_TIMEOUT_MS = 90_000;
/** Waiting is cheap here, so the learner reads slowly enough for a step to end too early. */
const READING_MS = 30_000;

/** A playground cluster that runs lab solutions. */
export class LabCluster {
  readonly env: BrowserLabEnvironment;
  private readonly started: StartedPlayground;

  private constructor(started: StartedPlayground, env: BrowserLabEnvironment) {
    this.started = started;
    this.env = env;
  }

  static async start(seed: number, files: LabFiles): Promise<LabCluster> {
    const started = await StartedPlayground.start(seed);
    const archive = await BrowserArchive.open(NO_STORAGE, Buffer.alloc(32, 7).toString("base64"));
    return new LabCluster(
      started,
      new BrowserLabEnvironment(new Classroom(started.playground, files, archive), "en"),
    );
  }

  /**
   * Returns the directories of the labs with these numbers, or of all labs that work without real
   * nodes.
   */
  labs(numbers: readonly string[]): string[] {
    const { env } = this;
    if (numbers.length === 0) {
      return env.dirs.filter((dir) => !env.load(dir).lab.spec.needs.realNodes);
    }
    return numbers.map((number) => findLabDir(env.dirs, number)!);
  }

  /** Runs a lab's solution. Resolves to an error message, or to undefined on success. */
  async play(dir: string): Promise<string | undefined> {
    const { env } = this;
    const options = {
      archive: env.archive,
      limitMs: STEP_TIMEOUT_MS,
      readingMs: READING_MS,
      signal: new AbortController().signal,
    };
    const solved = runSolution(env, env.load(dir), options)
      .catch((error: Error) => error.stack)
      .then((problem) => ({ problem }));
    const result = await this.started.until(solved, TIMEOUT_MS);
    return result ? result.problem : `timed out after ${TIMEOUT_MS / 1000} s`;
  }
}
