import { createInterface } from "node:readline";
import type { ClassroomNews, LabCommand } from "@flotilla/labs";
import { TutorError } from "../errors.ts";
import { Follower } from "../run/follower.ts";
import type { Command } from "./command.ts";

/**
 * Runs labs on behalf of another process, such as the dashboard's server. Reads commands from stdin and writes updates to stdout, both as
 * JSON lines. Exits at EOF.
 */
export const follow: Command = async ({ desk, screen, input, signal }) => {
  const tell = (news: ClassroomNews) => screen.raw(`${JSON.stringify(news)}\n`);
  const follower = new Follower(desk, tell);
  const over = new AbortController();
  const lines = createInterface({ input });
  lines.on("line", (line) => {
    try {
      follower.execute(JSON.parse(line) as LabCommand);
    } catch (error) {
      tell({ problem: TutorError.messageOf(error, desk.language) });
    }
  });
  lines.once("close", () => over.abort());
  try {
    await follower.run(AbortSignal.any([signal, over.signal]));
    return 0;
  } catch (error) {
    tell({ problem: TutorError.messageOf(error, desk.language) });
    return 1;
  }
};
