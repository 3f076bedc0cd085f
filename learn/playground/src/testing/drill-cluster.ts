import { join } from "node:path";
import { readTextFiles } from "@flotilla/exercise-runner/text-files.ts";
import { type Catalog, readCatalog } from "@flotilla/exercises/drills";
import { BrowserDrillEnvironment } from "../drills/environment.ts";
import { Classroom } from "../labs/classroom.ts";
import { BrowserLabEnvironment } from "../labs/environment.ts";
import { BrowserArchive, NO_STORAGE } from "../labs/storage.ts";
import { StartedPlayground } from "./started-playground.ts";

/** The timeout of a drill test, in simulated time. */
const TIMEOUT_MS = 30 * 60_000;

/**
 * A cluster that suffices for every cause that needs no real node, at a fraction of the CPU time.
 */
const SMALL = { size: { controlPlanes: 1, workers: 2 }, pace: 10 };

/** Reads the repository's drills. */
export const drillCatalog = (): Catalog =>
  readCatalog(readTextFiles(join(import.meta.dirname, "../../../drills")));

/** A playground cluster that runs drills in virtual time. */
export class DrillCluster {
  readonly env: BrowserDrillEnvironment;
  readonly started: StartedPlayground;

  private constructor(started: StartedPlayground, env: BrowserDrillEnvironment) {
    this.started = started;
    this.env = env;
  }

  static async start(catalog: Catalog, seed = 1): Promise<DrillCluster> {
    const started = await StartedPlayground.start(seed, SMALL);
    const { playground } = started;
    const archive = await BrowserArchive.open(NO_STORAGE, Buffer.alloc(32, 7).toString("base64"));
    const lab = new BrowserLabEnvironment(new Classroom(playground, {}, archive), "en");
    return new DrillCluster(started, new BrowserDrillEnvironment(playground, lab, catalog));
  }

  /**
   * Advances time until the promise settles.
   * @throws Error if it doesn't
   */
  async until<T>(promise: Promise<T>): Promise<T> {
    const settled = await this.started.until(
      promise.then((value) => ({ value })),
      TIMEOUT_MS,
    );
    if (!settled) throw new Error(`timed out after ${TIMEOUT_MS / 1000} s`);
    return settled.value;
  }
}
