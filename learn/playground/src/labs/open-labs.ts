import { LabError, LabServer } from "@flotilla/lab-runner/core";
import type { ClassroomUpdate, LabCommand } from "@flotilla/labs";
import type { PageSocket } from "../dashboard/messages.ts";
import type { Site } from "../dashboard/site.ts";
import { Classroom, type LabFiles } from "./classroom.ts";
import { TabDesk } from "./environment.ts";
import { resumeLab, saveLab } from "./saved-lab.ts";
import { type Keeper, Shelf } from "./storage.ts";

export interface LabPorts {
  /** Loads the lab files when the labs are first opened. */
  readonly files: () => Promise<LabFiles>;
  readonly keeper: Keeper;
  /** Returns 32 random bytes. */
  readonly randomKey: () => Uint8Array;
}

/** Returns the handler of the dashboard's labs socket. */
export function labsOf(site: Site, { files, keeper, randomKey }: LabPorts): (socket: PageSocket, query: URLSearchParams) => void {
  let opened: Promise<Classroom> | undefined;
  const open = async () => {
    const [texts, shelf] = await Promise.all([files(), Shelf.open(keeper, Buffer.from(randomKey()).toString("base64"))]);
    const room = new Classroom(site, texts, shelf);
    const desk = new TabDesk(room, "en");
    const saved = site.lab();
    if (saved) resumeLab(desk, saved);
    site.lab = () => saveLab(desk);
    return room;
  };
  return (socket, query) => {
    opened ??= open();
    void follow(opened, socket, query.get("language") === "es" ? "es" : "en");
  };
}

/** Connects the dashboard to the tutor, as `flotilla lab follow` does on a real host. */
async function follow(opened: Promise<Classroom>, socket: PageSocket, language: "en" | "es"): Promise<void> {
  const tell = (news: ClassroomUpdate) => socket.send(JSON.stringify(news));
  const over = new AbortController();
  socket.on("close", () => over.abort());
  let execute = (_command: LabCommand) => {}; // the dashboard hasn't received any labs yet
  socket.on("text", (text) => execute(JSON.parse(text) as LabCommand));
  try {
    const follower = new LabServer(new TabDesk(await opened, language), tell);
    execute = (command) => follower.execute(command);
    await follower.run(over.signal);
  } catch (error) {
    tell({ problem: LabError.messageOf(error, language) });
  }
}
