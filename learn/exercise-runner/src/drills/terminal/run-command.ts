import { table } from "@flotilla/base";
import type { DrillCommand, DrillView } from "@flotilla/exercises/drills";
import { formatMarkdown, type Style } from "../../labs/screen/markdown.ts";
import { dispatch, WORKING } from "../drill/commands.ts";
import type { DrillEnvironment } from "../drill/environment.ts";
import { DrillSession } from "../drill/session.ts";
import { DrillError } from "../errors.ts";
import { MESSAGES, type Messages } from "../messages.ts";
import { checkScreen, hintScreen, statusScreen, ticketScreen } from "./screens.ts";

/** Where a command prints, and how. */
export interface Terminal extends Style {
  json: boolean;
  /** Prints results. */
  print(text: string): void;
  /** Prints progress and errors. */
  printErr(text: string): void;
}

const SCREENS: Partial<
  Record<DrillCommand["action"], (view: DrillView, messages: Messages) => string[]>
> = {
  start: ticketScreen,
  next: ticketScreen,
  hint: hintScreen,
  check: checkScreen,
};

/**
 * Runs a subcommand of `flotilla drill`. Resolves to its exit code, which is 1 after an error or a
 * failed check.
 */
export async function runDrillCommand(
  env: DrillEnvironment,
  command: DrillCommand,
  terminal: Terminal,
): Promise<number> {
  const messages = MESSAGES[env.lab.language];
  const working = WORKING[command.action];
  const printNotice = (text: string) => terminal.printErr(`${text}\n\n`);
  const session = new DrillSession(env, printNotice, () => {
    if (working && !terminal.json) terminal.printErr(`${messages.working[working]}\n\n`);
  });
  const print = (json: unknown, text: string) =>
    terminal.print(`${terminal.json ? JSON.stringify(json, null, 2) : text}\n`);

  try {
    if (command.action === "results" || command.action === "student") {
      throw new Error(`there is no command "${command.action}"`);
    }
    if (command.action === "topics") {
      const rows = await session.topics();
      const cells = rows.map(({ name, causes, available, solved, title }) =>
        [name, causes, available, solved, title].map(String),
      );
      print(rows, table([messages.topicsHead, ...cells]).trimEnd());
      return 0;
    }

    if (command.action === "stop") {
      const result = await session.stop(command);
      const restored = result?.outcome === "restored";
      const changes = result && !restored ? result.problems : [];
      const stopped =
        changes.length === 0 ? messages.stopped : messages.stoppedWithChanges(changes.join(", "));
      print(
        { stopped: result !== undefined, restored, changes },
        result ? stopped : messages.nothingToStop,
      );
      return 0;
    }

    await dispatch(session, command);
    const view = session.view();
    if (!view) throw new DrillError((localized) => whyNoView(env, localized));

    print(
      view,
      formatMarkdown(
        (SCREENS[command.action] ?? statusScreen)(view, messages).join("\n\n"),
        terminal,
      ),
    );
    return command.action === "check" && view.state === "broken" ? 1 : 0;
  } catch (error) {
    printError(env, error, terminal);
    return 1;
  }
}

function whyNoView(env: DrillEnvironment, messages: Messages): string {
  const active = env.active();
  if (active?.phase !== "preparing") return messages.noDrill;
  return env.lab.isAlive(active.by) ? messages.stillPreparing : messages.incomplete;
}

/** Prints an error. A program that has asked for JSON gets `{"error": MESSAGE}` on stdout too. */
export function printError(
  { lab }: Pick<DrillEnvironment, "lab">,
  error: unknown,
  terminal: Terminal,
): void {
  const message = DrillError.formatMessage(error, lab.language).replaceAll(
    /(: |`)flotilla (?!up\b)/g,
    (_, before) => `${before}${terminal.program} `,
  );
  terminal.printErr(`flotilla: ${message}\n`);
  if (terminal.json) terminal.print(`${JSON.stringify({ error: message }, null, 2)}\n`);
}
