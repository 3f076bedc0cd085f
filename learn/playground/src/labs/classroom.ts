import { Mutex } from "@flotilla/base";
import type { Current } from "@flotilla/lab-runner/core";
import type { Site } from "../dashboard/site.ts";
import type { Shelf } from "./storage.ts";

/** The texts of the folder `labs`, by path, such as "13-who-leads/lab.yaml". */
export type LabFiles = Readonly<Record<string, string>>;

/** What all desks of a tab share. There is one for each language in which the page has shown the labs. */
export class Classroom {
  readonly site: Site;
  readonly files: LabFiles;
  readonly shelf: Shelf;
  current: Current | undefined;
  /** The desk that watches the lab. */
  watcher: object | undefined;
  /** Operations on the lab run one at a time. */
  readonly mutex = new Mutex();

  constructor(site: Site, files: LabFiles, shelf: Shelf) {
    this.site = site;
    this.files = files;
    this.shelf = shelf;
  }
}
