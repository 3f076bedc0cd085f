import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  advance,
  buildLabRow,
  buildLabView,
  type Classroom,
  type ClassroomUpdate,
  type Entry,
  type LabCommand,
  type Language,
  type Observation,
  readGuide,
  readLab,
  replay,
  valuesFor,
} from "@flotilla/exercises/labs";
import type { WebSocket } from "ws";

const DIR = join(dirname(fileURLToPath(import.meta.url)), "../../../labs/13-leader-election");
const LAB = readLab(readFileSync(join(DIR, "lab.yaml"), "utf8"), "lab.yaml");
/** Simulated time between two observations. */
const STEP_MS = 2000;

/** The labs of a fake cluster. The lab is real; only its observations are faked, with `see`. */
export class FakeLabs {
  private readonly viewers = new Map<WebSocket, Language>();
  private student = "ana";
  private entries: Entry[] = [];
  private seen: Omit<Observation, "atMs"> = { objects: {} };
  private atMs = 0;

  connect(socket: WebSocket, language: Language): void {
    this.viewers.set(socket, language);
    socket.on("message", (text) => this.execute(JSON.parse(String(text)) as LabCommand));
    socket.on("close", () => this.viewers.delete(socket));
    this.show();
  }

  /** Starts or stops the lab, like a CLI command in another terminal. */
  start(): void {
    const { name, spec } = LAB;
    this.atMs = 0;
    this.entries = [
      {
        atMs: 0,
        type: "started",
        run: "1",
        lab: name,
        student: this.student,
        values: valuesFor(name, spec, this.student),
      },
    ];
    this.poll();
  }
  stop(): void {
    this.entries = [];
    this.show();
  }

  /** Feeds the lab a new observation. */
  see(seen: Partial<Observation>): void {
    this.seen = { ...this.seen, ...seen };
    this.poll();
  }

  private execute(command: LabCommand): void {
    if (command.action === "answer") {
      this.entries.push({
        atMs: this.atMs,
        type: "answered",
        question: command.question,
        value: command.value,
      });
    } else if (command.action === "hint") {
      const step = LAB.spec.steps[replay(LAB, this.entries).step]!;
      this.entries.push({ atMs: this.atMs, type: "hinted", step: step.name });
    } else if (command.action === "student") {
      this.student = command.name;
    } else if (command.action === "results") {
      this.broadcast({
        results: { name: `labs-${this.student}.json`, text: JSON.stringify(this.entries) },
      });
    } else {
      if (command.action === "stop") {
        this.stop();
      } else {
        this.start();
      }
      this.broadcast({ done: command.action, command: `flotilla lab ${command.action}` });
    }
    this.poll();
  }

  private poll(): void {
    // Each observation records at most one fact if the next one depends on time.
    while (this.entries.length > 0) {
      this.atMs += STEP_MS;
      const found = advance(LAB, replay(LAB, this.entries), { atMs: this.atMs, ...this.seen });
      if (found.length === 0) break;
      this.entries.push(...found);
    }
    this.show();
  }

  private show(): void {
    for (const [socket, language] of this.viewers) {
      this.send(socket, { classroom: this.classroom(language) });
    }
  }

  private broadcast(update: ClassroomUpdate): void {
    for (const socket of this.viewers.keys()) this.send(socket, update);
  }

  private send(socket: WebSocket, update: ClassroomUpdate): void {
    socket.send(JSON.stringify(update));
  }

  private classroom(language: Language): Classroom {
    const guide = readGuide(readFileSync(join(DIR, `${language}.md`), "utf8"), language);
    const run = this.entries.length > 0 ? replay(LAB, this.entries) : undefined;
    return {
      student: this.student,
      labs: [buildLabRow({ number: "13", lab: LAB, guide }, run?.step ?? 0, language)],
      ...(run && { lab: buildLabView(LAB, guide, run, language) }),
    };
  }
}
