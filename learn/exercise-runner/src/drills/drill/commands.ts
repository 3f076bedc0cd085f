import type { DrillCommand, Drills } from "@flotilla/exercises/drills";
import type { DrillSession } from "./session.ts";

/** The commands whose result is a view of the drill. */
export type ViewCommand = Exclude<DrillCommand, { action: "results" | "student" }>;

/** What the learner is told while they wait for a slow command. */
export const WORKING: Partial<Record<DrillCommand["action"], Drills["working"]>> = {
  start: "preparing",
  next: "preparing",
  reset: "preparing",
  check: "checking",
  stop: "ending",
};

/**
 * Runs a command in a drill session.
 * @throws DrillError
 */
export async function dispatch(session: DrillSession, command: ViewCommand): Promise<void> {
  switch (command.action) {
    case "start":
      return session.start(command);
    case "next":
    case "reset":
    case "stop":
      return void (await session[command.action](command));
    case "hint":
    case "check":
      return session[command.action]();
    case "answer":
      return session.answer(command.choices);
    case "give-up":
      return session.giveUp();
    case "status":
    case "topics":
      return session.refresh();
    default:
      throw new Error(`there is no such command: ${JSON.stringify(command)}`);
  }
}
