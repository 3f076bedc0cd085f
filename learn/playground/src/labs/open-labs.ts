import { LabError, LabServer } from "@flotilla/exercise-runner/labs/core";
import type { ClassroomUpdate, LabCommand } from "@flotilla/exercises/labs";
import type { DashboardSocket } from "../dashboard/messages.ts";
import type { Playground } from "../dashboard/playground.ts";
import { Classroom, type LabFiles } from "./classroom.ts";
import { BrowserLabEnvironment } from "./environment.ts";
import { resumeLab, saveLab } from "./saved-lab.ts";
import { BrowserArchive, type KeyValueStore } from "./storage.ts";

export interface LabDeps {
  /** Loads the lab files when the labs are first opened. */
  readonly files: () => Promise<LabFiles>;
  readonly storage: KeyValueStore;
  /** Returns 32 random bytes. */
  readonly randomKey: () => Uint8Array;
}

/** Returns a function that opens the tab's classroom when it is first called. */
export function createClassroomOpener(
  playground: Playground,
  { files, storage, randomKey }: LabDeps,
): () => Promise<Classroom> {
  let opened: Promise<Classroom> | undefined;
  const open = async () => {
    const [texts, archive] = await Promise.all([
      files(),
      BrowserArchive.open(storage, Buffer.from(randomKey()).toString("base64")),
    ]);
    const classroom = new Classroom(playground, texts, archive);
    const env = new BrowserLabEnvironment(classroom, "en");
    const saved = playground.lab();
    if (saved) resumeLab(env, saved);
    playground.lab = () => saveLab(env);
    return classroom;
  };
  return () => (opened ??= open());
}

/** Connects the dashboard to the lab runner, as `flotilla lab follow` does on a real host. */
export async function serveLabs(
  opened: Promise<Classroom>,
  socket: DashboardSocket,
  language: "en" | "es",
): Promise<void> {
  const send = (update: ClassroomUpdate) => socket.send(JSON.stringify(update));
  const closed = new AbortController();
  socket.on("close", () => closed.abort());
  let execute = (_command: LabCommand) => {}; // the dashboard hasn't received any labs yet
  socket.on("text", (text) => execute(JSON.parse(text) as LabCommand));
  try {
    const server = new LabServer(new BrowserLabEnvironment(await opened, language), send);
    execute = (command) => server.execute(command);
    await server.run(closed.signal);
  } catch (error) {
    send({ problem: LabError.formatMessage(error, language) });
  }
}
