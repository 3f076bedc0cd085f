// The cluster's labs. `flotilla lab follow` runs them, and the dashboard renders its updates.
import type { Classroom, ClassroomUpdate, LabCommand } from "@flotilla/exercises/labs/classroom.ts";
import { type ReadonlySignal, signal } from "@preact/signals";
import type { Texts } from "../text/en.ts";
import { keepConnected, type ReconnectingSocket } from "./connection.ts";
import type { DashboardDeps } from "./deps.ts";

/** The delay before reconnecting. It is long, because each connection spawns a process. */
const RETRY_MS = 4000;

export interface Labs {
  /** The labs and the learner's progress, or undefined until the first update. */
  classroom: ReadonlySignal<Classroom | undefined>;
  /**
   * Connects in the given language. The connection stays open, because a step's measurements
   * continue while the learner views other panels.
   */
  follow(texts: Texts): void;
  /** Disconnects, unless a lab is in progress. */
  leave(): void;
  send(command: LabCommand): void;
}

export type Reply =
  { ok: true; reply: { command: string; message: string } } | { ok: false; message: string };

export function createLabs(deps: DashboardDeps, notify: (reply: Reply) => void): Labs {
  const classroom = signal<Classroom | undefined>();
  let socket: ReconnectingSocket | undefined;
  let followed = "";

  const disconnect = () => {
    socket?.close();
    socket = undefined;
    followed = "";
  };

  return {
    classroom,
    follow({ locale, labs: strings }) {
      if (followed === locale) return;
      disconnect();
      followed = locale;

      const show = (text: string) => {
        const update = JSON.parse(text) as ClassroomUpdate;
        if ("classroom" in update) {
          classroom.value = update.classroom;
        } else if ("results" in update) {
          deps.saveFile(update.results.name, update.results.text);
        } else if ("problem" in update) {
          notify({ ok: false, message: update.problem });
        } else {
          notify({
            ok: true,
            reply: { command: update.command, message: strings.did[update.done] },
          });
        }
      };

      socket = keepConnected(deps, `labs?language=${locale}`, show, () => {}, {
        firstMs: RETRY_MS,
        lastMs: RETRY_MS,
      });
    },
    leave() {
      if (!classroom.peek()?.lab && !classroom.peek()?.working) disconnect();
    },
    send: (command) => socket?.send(JSON.stringify(command)),
  };
}
