// Runs a tab's drills for the dashboard and the terminal. It is loaded on demand, together with the
// drill runner, so other files may only import its types.
import {
  DrillError,
  DrillServer,
  runDrillCommand,
  type Terminal,
} from "@flotilla/exercise-runner/drills/core";
import {
  type DrillCommand,
  type DrillFiles,
  type DrillUpdate,
  readCatalog,
} from "@flotilla/exercises/drills";
import type { Language } from "@flotilla/exercises/labs";
import type { Playground } from "../dashboard/playground.ts";
import type { Classroom } from "../labs/classroom.ts";
import { BrowserLabEnvironment } from "../labs/environment.ts";
import { BrowserDrillEnvironment } from "./environment.ts";

export class DrillHost {
  private readonly classroom: Classroom;
  private readonly environmentIn: (language: Language) => BrowserDrillEnvironment;

  constructor(playground: Playground, classroom: Classroom, files: DrillFiles) {
    const catalog = readCatalog(files);
    this.classroom = classroom;
    this.environmentIn = (language) =>
      new BrowserDrillEnvironment(
        playground,
        new BrowserLabEnvironment(classroom, language),
        catalog,
      );
  }

  /**
   * Returns whether a command is in progress. Between two drills, there is briefly no active one.
   */
  get isBusy(): boolean {
    return this.classroom.mutex.pending > 0;
  }

  /**
   * Sends updates until the signal aborts, as `flotilla drill follow` does on a real host. Returns
   * the handler of commands.
   */
  follow(
    language: Language,
    send: (update: DrillUpdate) => void,
    signal: AbortSignal,
  ): (command: DrillCommand) => void {
    const server = new DrillServer(this.environmentIn(language), send);
    server
      .run(signal)
      .catch((error: unknown) => send({ problem: DrillError.formatMessage(error, language) }));
    return (command) => server.execute(command);
  }

  /** Runs a subcommand of `flotilla drill`, and resolves to its exit code. */
  run(
    command: DrillCommand,
    language: Language,
    student: string | undefined,
    terminal: Terminal,
  ): Promise<number> {
    const env = this.environmentIn(language);
    if (student) env.lab.rememberStudent(student);
    return runDrillCommand(env, command, terminal);
  }
}
