import { findLabDir, play } from "@flotilla/lab-runner/core";
import { Classroom, type LabFiles } from "../labs/classroom.ts";
import { TabDesk } from "../labs/environment.ts";
import { FORGETFUL, Shelf } from "../labs/storage.ts";
import { StartedSite } from "./started-site.ts";

/** A lab's total timeout, in simulated time. */
const LIMIT_MS = 10 * 60_000;
/** How long a step may take after its solution. */
const STEP_LIMIT_MS = 90_000;

/** A playground cluster that runs lab solutions. */
export class LabCluster {
  readonly desk: TabDesk;
  private readonly started: StartedSite;

  private constructor(started: StartedSite, desk: TabDesk) {
    this.started = started;
    this.desk = desk;
  }

  static async start(seed: number, files: LabFiles): Promise<LabCluster> {
    const started = await StartedSite.start(seed);
    const shelf = await Shelf.open(FORGETFUL, Buffer.alloc(32, 7).toString("base64"));
    return new LabCluster(started, new TabDesk(new Classroom(started.site, files, shelf), "en"));
  }

  /** Returns the directories of the labs with these numbers, or of all labs that work without real nodes. */
  labs(numbers: readonly string[]): string[] {
    const { desk } = this;
    if (numbers.length === 0) return desk.dirs.filter((folder) => !desk.load(folder).lab.spec.needs.realMachines);
    return numbers.map((number) => findLabDir(desk.dirs, number)!);
  }

  /** Runs a lab's solution. Resolves to an error message, or to undefined on success. */
  async play(folder: string): Promise<string | undefined> {
    const { desk } = this;
    const options = { archive: desk.archive, limit_ms: STEP_LIMIT_MS, signal: new AbortController().signal };
    const played = play(desk, desk.load(folder), options)
      .catch((error: Error) => error.stack)
      .then((problem) => ({ problem }));
    const result = await this.started.until(played, LIMIT_MS);
    return result ? result.problem : `timed out after ${LIMIT_MS / 1000} s`;
  }
}
