import type { ActiveDrill, Terminal } from "@flotilla/exercise-runner/drills/core";
import type { DrillCommand, DrillFiles, DrillUpdate } from "@flotilla/exercises/drills";
import { formatLink } from "@flotilla/exercises/drills/link.ts";
import type { Language } from "@flotilla/exercises/labs";
import type { DashboardSocket } from "../dashboard/messages.ts";
import type { Playground, TerminalDrills } from "../dashboard/playground.ts";
import { savePlayground } from "../dashboard/save.ts";
import type { Classroom } from "../labs/classroom.ts";
import type { DrillHost } from "./drill-host.ts";
import type { SavedDrills } from "./saved-drills.ts";

export interface TabDrillDeps {
  /** Loads the files of the `learn/drills` directory. */
  readonly files: () => Promise<DrillFiles>;
  readonly classroom: () => Promise<Classroom>;
  readonly saved: SavedDrills;
  /**
   * Receives the query string of the drill's link whenever it changes, or "" when the drill has
   * been stopped.
   */
  readonly onLink: (link: string) => void;
}

/** Returns the link that starts this drill, or the exam that it is part of. */
const buildDrillLink = ({ draw, causes, isChosen, exam }: ActiveDrill): string =>
  formatLink(
    exam
      ? { action: "start", exam: true, seed: exam.seed, ...(exam.topic && { topic: exam.topic }) }
      : { action: "start", ...draw, ...(isChosen && { causes }) },
  );

/**
 * A tab's drills. It loads the drill runner when it is first needed, and keeps the drill in the
 * browser's storage.
 */
export class TabDrills implements TerminalDrills {
  readonly isLinked: boolean;
  private readonly playground: Playground;
  private readonly deps: TabDrillDeps;
  private loading: Promise<DrillHost> | undefined;
  private host: DrillHost | undefined;
  /** The drill that was last saved or resumed. */
  private stored: { drill: ActiveDrill; userActions: number } | undefined;

  constructor(playground: Playground, deps: TabDrillDeps, isLinked: boolean) {
    this.playground = playground;
    this.deps = deps;
    this.isLinked = isLinked;
    this.stored = playground.drill && {
      drill: playground.drill,
      userActions: playground.userActions,
    };
  }

  async run(
    command: DrillCommand,
    language: Language,
    student: string | undefined,
    terminal: Terminal,
  ): Promise<number> {
    return (await this.load()).run(command, language, student, terminal);
  }

  /**
   * Loads the code and the files of drills on first use.
   * @throws Error if the files can't be fetched. The next call tries again
   */
  private load(): Promise<DrillHost> {
    this.loading ??= Promise.all([
      import("./drill-host.ts"),
      this.deps.classroom(),
      this.deps.files(),
    ]).then(
      ([{ DrillHost }, classroom, files]) =>
        (this.host = new DrillHost(this.playground, classroom, files)),
      (error: unknown) => {
        this.loading = undefined;
        throw error;
      },
    );
    return this.loading;
  }

  /** Serves the dashboard's drills socket. */
  async connect(socket: DashboardSocket, language: Language): Promise<void> {
    const send = (update: DrillUpdate) => socket.send(JSON.stringify(update));
    const closed = new AbortController();
    socket.on("close", () => closed.abort());
    try {
      const host = await this.load();
      if (closed.signal.aborted) return;
      const execute = host.follow(language, send, closed.signal);
      socket.on("text", (text) => {
        this.playground.userActions++;
        execute(JSON.parse(text) as DrillCommand);
      });
    } catch (error) {
      send({ problem: error instanceof Error ? error.message : String(error) });
    }
  }

  /**
   * Saves the drill with its cluster if either has been changed by the user. Nothing is saved
   * during a setup or a check, so a reload returns to the state before it.
   */
  async save(): Promise<void> {
    const { playground, stored } = this;
    const { saved, onLink } = this.deps;
    const { drill, userActions } = playground;
    if (this.host?.isBusy) return;
    if (!drill) {
      if (!stored) return;
      this.stored = undefined;
      saved.remove(buildDrillLink(stored.drill));
      return onLink("");
    }
    if (
      drill.phase === "preparing" ||
      (drill === stored?.drill && userActions === stored.userActions)
    ) {
      return;
    }
    this.stored = { drill, userActions };
    await saved.write(buildDrillLink(drill), {
      drill,
      cluster: await savePlayground(playground, 1),
    });
    onLink(buildDrillLink(drill));
  }
}
