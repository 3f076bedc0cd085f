import { Mutex } from "@flotilla/base";
import type { ActiveLab } from "@flotilla/lab-runner/core";
import type { Site } from "../dashboard/site.ts";
import type { Shelf } from "./storage.ts";

/** The files of the `labs` directory, by path, such as "13-leader-election/lab.yaml". */
export type LabFiles = Readonly<Record<string, string>>;

/** The state that all lab environments of a tab share. There is one environment per language in which the dashboard has shown the labs. */
export class Classroom {
  readonly site: Site;
  readonly files: LabFiles;
  readonly shelf: Shelf;
  current: ActiveLab | undefined;
  /** The environment that watches the lab. */
  watcher: object | undefined;
  /** Operations on the lab run one at a time. */
  readonly mutex = new Mutex();

  constructor(site: Site, files: LabFiles, shelf: Shelf) {
    this.site = site;
    this.files = files;
    this.shelf = shelf;
  }
}
