import { resolve } from "node:path";
import { parseDuration } from "@flotilla/base";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { checkUnlocked } from "@flotilla/cluster-client/drill-lock.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { fetchDashboard } from "@flotilla/cluster-client/fetch-dashboard.ts";
import { common } from "@flotilla/portable-commands/common.ts";
import { writeOutputFile } from "@flotilla/process/output-file.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";

const SAVED_TIMELINE = /<title>Flotilla<\/title>.*<script id="recording"/s;

/** A dashboard event. Its other fields depend on its type. */
interface TimelineEvent {
  at: number;
  type: string;
  [detail: string]: unknown;
}

/** Adds `flotilla timeline`, which prints the events on the dashboard's timeline. */
export function timelineCommand(program: Command, context: Context): void {
  common(program.command("timeline"))
    .summary("Print recent events: faults, elections, requests and pod changes")
    .option(
      "--since <duration>",
      "only show events newer than this duration, such as 30s or 1h",
      "5m",
    )
    .option("--save <file>", "save the dashboard for this period as a standalone HTML file")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const sinceMs = parseDuration(options.since);
        if (sinceMs === undefined || sinceMs <= 0) {
          throw new UsageError(`--since "${options.since}": use a duration such as 30s or 1h`);
        }

        checkUnlocked(settings);
        const { url } = await control.call(ControlService.dashboard, { once: true });
        const from = context.clock.now() - sinceMs;

        if (options.save) {
          writeOutputFile(
            options.save,
            await fetchDashboard(url, `file?from=${from}`),
            SAVED_TIMELINE,
          );
          const path = resolve(options.save);
          context.print(`Saved. Open it in a browser: ${path}\n`);
          return context.printErr(formatFileHint(context.hostEnv, path));
        }

        const { events } = JSON.parse(await fetchDashboard(url, `history?from=${from}`)) as {
          events: TimelineEvent[];
        };
        if (settings.output === "json") {
          context.print(`${JSON.stringify(events, null, 2)}\n`);
        } else {
          context.print(
            events.length > 0
              ? events.map(toLine).join("")
              : `No events in the last ${options.since}.\n`,
          );
        }
      }),
    );
}

/**
 * Formats an event as "02:20:58.123  role-changed       member/cp3 role=leader term=5". The first detail is the event's subject.
 */
export function toLine({ at, type, ...details }: TimelineEvent): string {
  const time = new Date(at).toISOString().slice(11, 23);
  const shown = Object.entries(details).filter(
    ([, value]) => value !== "" && !(Array.isArray(value) && value.length === 0),
  );
  const fields = shown.map(([name, value], i) =>
    i === 0 ? String(value) : `${name}=${Array.isArray(value) ? value.join(",") : value}`,
  );
  return `${time}  ${type.padEnd(18)} ${fields.join(" ")}\n`;
}
