import { Mutex } from "@flotilla/base";
import type { ActiveLab, ObserverReport } from "@flotilla/exercise-runner/labs/core";
import type { Playground } from "../dashboard/playground.ts";
import type { BrowserArchive } from "./storage.ts";

/** The files of the `learn/labs` directory, by path, such as "13-leader-election/lab.yaml". */
export type LabFiles = Readonly<Record<string, string>>;

/**
 * The state that all lab environments of a tab share. There is one environment per language in
 * which the dashboard has shown the labs.
 */
export class Classroom {
  readonly playground: Playground;
  readonly files: LabFiles;
  readonly archive: BrowserArchive;
  current: ActiveLab | undefined;
  /** The lab's observer, while it is running. */
  observer: { report?: ObserverReport } | undefined;
  /**
   * The most recently assigned process ID. Each environment stands for a process on a real host,
   * and has an ID of its own.
   */
  lastPid = 0;
  /** Operations on labs and drills run one at a time. */
  readonly mutex = new Mutex();

  constructor(playground: Playground, files: LabFiles, archive: BrowserArchive) {
    this.playground = playground;
    this.files = files;
    this.archive = archive;
  }
}
