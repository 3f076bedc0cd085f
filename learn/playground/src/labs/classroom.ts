import type { Current } from "@flotilla/lab-runner/lab/desk.ts";
import type { Site } from "../page/site.ts";
import type { Shelf } from "./shelf.ts";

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
  private last: Promise<unknown> = Promise.resolve();

  constructor(site: Site, files: LabFiles, shelf: Shelf) {
    this.site = site;
    this.files = files;
    this.shelf = shelf;
  }

  /** Does one thing after the other. */
  alone<T>(work: () => Promise<T>): Promise<T> {
    const next = this.last.then(work);
    this.last = next.catch(() => {}); // the caller gets the error from `next`
    return next;
  }
}
