// The cluster's drills. `flotilla drill follow` runs them, and the dashboard renders its updates.
import type {
  Consent,
  DrillCommand,
  Drills as DrillsState,
  DrillUpdate,
} from "@flotilla/exercises/drills/view.ts";
import { type ReadonlySignal, signal } from "@preact/signals";
import { keepConnected, type ReconnectingSocket } from "./connection.ts";
import type { DashboardDeps } from "./deps.ts";

/** The delay before reconnecting. It is long, because each connection spawns a process. */
const RETRY_MS = 4000;

export interface DrillProblem {
  message: string;
  /**
   * The same command with the consent that it needs, if it was refused to protect the user's own
   * objects.
   */
  retry?: { consent: Consent; command: DrillCommand };
}

export interface Drills {
  /** The last update, and when it arrived. Undefined until the first one. */
  state: ReadonlySignal<(DrillsState & { receivedMs: number }) | undefined>;
  /** Why the last command failed. */
  problem: ReadonlySignal<DrillProblem | undefined>;
  /** What the last command has done to the cluster, such as how to undo a restore. */
  notices: ReadonlySignal<readonly string[]>;
  /**
   * Whether the last command is still unanswered. Further commands are ignored, so that a double
   * click doesn't pay for two hints.
   */
  isPending: ReadonlySignal<boolean>;
  /**
   * Whether a drill has been requested or seen in this tab, so that a link has nothing left to
   * start.
   */
  hasBegun: ReadonlySignal<boolean>;
  /** Connects in the given language. */
  follow(locale: string): void;
  /** Disconnects, unless there is a drill. */
  leave(): void;
  send(command: DrillCommand): void;
}

export function createDrills(deps: DashboardDeps): Drills {
  const state = signal<Drills["state"]["value"]>(undefined);
  const problem = signal<DrillProblem | undefined>();
  const notices = signal<readonly string[]>([]);
  const isPending = signal(false);
  const hasBegun = signal(false);
  let connection: { locale: string; socket: ReconnectingSocket } | undefined;
  let sent: DrillCommand | undefined;

  const disconnect = () => {
    connection?.socket.close();
    connection = undefined;
  };

  const receive = (text: string) => {
    const update = JSON.parse(text) as DrillUpdate;
    isPending.value = false;
    if ("drills" in update && (update.drills.drill || update.drills.working)) hasBegun.value = true;
    if ("drills" in update) {
      state.value = { ...update.drills, receivedMs: deps.now() };
    } else if ("results" in update) {
      deps.saveFile(update.results.name, update.results.text);
    } else if ("notice" in update) {
      notices.value = [...notices.peek(), update.notice];
    } else {
      const retry = update.needs &&
        sent && { consent: update.needs, command: { ...sent, [update.needs]: true } };
      problem.value = { message: update.problem, ...(retry && { retry }) };
    }
  };

  return {
    state,
    problem,
    notices,
    isPending,
    hasBegun,
    follow(locale) {
      if (connection?.locale === locale) return;
      disconnect();
      const socket = keepConnected(deps, `drills?language=${locale}`, receive, () => {}, {
        firstMs: RETRY_MS,
        lastMs: RETRY_MS,
      });
      connection = { locale, socket };
    },
    leave() {
      problem.value = undefined;
      if (!state.peek()?.drill && !state.peek()?.working) disconnect();
    },
    send(command) {
      if (isPending.peek()) return;
      problem.value = undefined;
      notices.value = [];
      sent = command;
      if (command.action === "start") hasBegun.value = true;
      isPending.value = command.action !== "student";
      connection?.socket.send(JSON.stringify(command));
    },
  };
}
