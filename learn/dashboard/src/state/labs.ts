// The cluster's labs. `flotilla lab follow` runs them, and the dashboard renders its updates.
import type { Classroom, ClassroomNews, LabCommand } from "@flotilla/labs/classroom.ts";
import { type ReadonlySignal, signal } from "@preact/signals";
import type { Texts } from "../text/en.ts";
import { keepConnected, type Line } from "./connection.ts";
import type { Ports } from "./ports.ts";

/** Each connection spawns a process, so reconnect slowly. */
const RETRY_MS = 4000;

export interface Labs {
  /** Undefined until the first update. */
  classroom: ReadonlySignal<Classroom | undefined>;
  /**
   * Connects in the given language. The connection stays open, because a step's measurements continue while the learner views other panels.
   */
  follow(texts: Texts): void;
  /** Disconnects, unless a lab is in progress. */
  leave(): void;
  send(command: LabCommand): void;
}

export type Reply = { ok: true; reply: { command: string; message: string } } | { ok: false; message: string };

export function createLabs(ports: Ports, tell: (reply: Reply) => void): Labs {
  const classroom = signal<Classroom | undefined>();
  let line: Line | undefined;
  let followed = "";
  const end = () => {
    line?.close();
    line = undefined;
    followed = "";
  };
  return {
    classroom,
    follow({ locale, labs: words }) {
      if (followed === locale) return;
      end();
      followed = locale;
      const show = (text: string) => {
        const news = JSON.parse(text) as ClassroomNews;
        if ("classroom" in news) classroom.value = news.classroom;
        else if ("results" in news) ports.saveFile(news.results.name, news.results.text);
        else if ("problem" in news) tell({ ok: false, message: news.problem });
        else tell({ ok: true, reply: { command: news.command, message: words.did[news.done] } });
      };
      line = keepConnected(ports, `labs?language=${locale}`, show, () => {}, { first_ms: RETRY_MS, last_ms: RETRY_MS });
    },
    leave() {
      if (!classroom.peek()?.lab && !classroom.peek()?.working) end();
    },
    send: (command) => line?.send(JSON.stringify(command)),
  };
}
