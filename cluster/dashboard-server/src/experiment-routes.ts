import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Clock, hasErrorCode, rfc3339 } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { run } from "@flotilla/process/command.ts";
import { signal } from "@flotilla/process/proc.ts";
import { readProcessRecords } from "@flotilla/process/process-records.ts";
import type {
  ActionReply,
  ExperimentFile,
  ExperimentReport,
  ExperimentRequest,
  ExperimentRun,
  ExperimentView,
} from "@flotilla/recording";
import { parse } from "yaml";
import { cliWrapper, hostEnvironment } from "./cli-wrapper.ts";
import type { FormatCommand } from "./command-routes.ts";
import { HtmlPage, NotFoundError, type RouteHandler } from "./http/handler.ts";

/**
 * The maximum number of characters of an experiment's log. A longer log is truncated to its tail.
 */
const MAX_TEXT = 200_000;

type Running = NonNullable<ExperimentRun["running"]>;
interface ExperimentText {
  kind?: string;
  metadata?: { name?: string };
  spec?: { description?: string };
}

export interface ExperimentDeps {
  clock: Clock;
  layout: Layout;
  install: Install;
  formatCommand: FormatCommand;
}

/**
 * Routes for chaos experiments. They start `flotilla chaos` as a separate process, because an
 * experiment must survive flotillad, and because `cluster/` can't import the code in `chaos/` that
 * runs experiments and reads reports. The dashboard and the CLI see each other's runs.
 */
export function experimentRoutes({
  clock,
  layout,
  install,
  formatCommand,
}: ExperimentDeps): Record<string, RouteHandler> {
  const examples = join(install.dist, "../examples/chaos");
  const runningDir = join(layout.run, "experiments");
  const running = () => readProcessRecords<Running>(runningDir);
  /** An experiment that was just spawned and hasn't yet written the record that `running` reads. */
  let starting: Running | undefined;
  const flotilla = () => ({
    command: cliWrapper(layout, install),
    env: hostEnvironment(layout, install),
  });

  const getFile = (request: ExperimentRequest): string => {
    if ("file" in request) {
      const file = join(examples, basename(String(request.file)));
      if (!existsSync(file)) throw new UsageError(`there is no experiment "${request.file}"`);
      return file;
    }
    const name = readExperiment(String(request.text)).metadata?.name ?? "";
    // The name is used as a file name.
    if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) {
      throw new UsageError("the experiment needs a metadata.name of lower-case letters and digits");
    }
    const dir = join(layout.state, "experiments");
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, `${name}.yaml`), request.text);
    return join(dir, `${name}.yaml`);
  };

  return {
    "GET experiments": async (): Promise<ExperimentFile[]> => {
      const files = existsSync(examples)
        ? readdirSync(examples).filter((file) => file.endsWith(".yaml"))
        : [];
      return files.map((file) => {
        const { metadata, spec } = readExperiment(readFileSync(join(examples, file), "utf8"));
        return { file, name: metadata?.name ?? file, description: spec?.description ?? "" };
      });
    },
    "GET experiment": async (): Promise<ExperimentRun> => {
      const [first] = running();
      if (first) starting = undefined;
      if (starting) return { running: starting, text: "" };
      const log = join(runningDir, "last.log");
      const text = existsSync(log) ? readFileSync(log, "utf8").slice(-MAX_TEXT) : "";
      const view = readView(join(runningDir, "last.view"));
      return {
        ...(first && { running: { experiment: first.experiment, since: first.since } }),
        text,
        ...(view && { view }),
      };
    },
    "POST experiment": async (_query, body): Promise<ActionReply> => {
      const other = running()[0] ?? starting;
      if (other) throw new UsageError(`the experiment ${other.experiment} is already running`);

      const file = getFile(body as ExperimentRequest);
      const { command, env } = flotilla();
      // If flotillad restarts, the next one finds the experiment by its record in `runningDir`.
      const child = spawn(command, ["chaos", "run", file], {
        env,
        stdio: "ignore",
        detached: true,
      });
      await new Promise<void>((resolve, reject) =>
        child.once("spawn", resolve).once("error", reject),
      );

      starting = { experiment: basename(file, ".yaml"), since: rfc3339(clock.now()) };
      child.once("exit", () => (starting = undefined)).unref();

      return {
        command: formatCommand(
          "chaos",
          "run",
          "file" in (body as object) ? `examples/chaos/${basename(file)}` : file,
        ),
        message: `started ${basename(file, ".yaml")}`,
      };
    },
    "DELETE experiment": async (): Promise<ActionReply> => {
      const found = running();
      for (const record of found) signal(record.process, "SIGINT");
      return {
        command: "Ctrl+C",
        message:
          found
            .map(({ experiment }) => `${experiment} is healing its faults and exiting`)
            .join(", ") || "no experiment is running",
      };
    },
    "GET reports": async (): Promise<ExperimentReport[]> => {
      const { command, env } = flotilla();
      const reports = JSON.parse(
        await run([command, "chaos", "report", "-o", "json"], { env }),
      ) as ExperimentReport[];
      return reports.map((report) => ({ ...report, page: basename(report.page) })).reverse();
    },
    "GET report": async (query) => {
      const page = query.get("page") ?? "";
      const file = join(dirname(layout.state), ".reports", basename(page));
      if (!/^[\w.-]+\.html$/.test(page) || !existsSync(file)) {
        throw new NotFoundError(`there is no report "${page}"`);
      }
      return new HtmlPage(readFileSync(file, "utf8"));
    },
  };
}

/**
 * Reads an experiment's live view, which the experiment replaces atomically. Returns undefined if
 * the file is missing or corrupt.
 */
function readView(file: string): ExperimentView | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as ExperimentView;
  } catch (error) {
    // A power failure of the host may have truncated it.
    if (hasErrorCode(error, "ENOENT") || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/**
 * Parses an experiment's YAML, and checks only its kind.
 * @throws UsageError
 */
function readExperiment(text: string): ExperimentText {
  let found: ExperimentText | null;
  try {
    found = parse(text) as ExperimentText | null;
  } catch (error) {
    throw new UsageError((error as Error).message.split("\n")[0]!, { cause: error });
  }
  if (found?.kind !== "Experiment") {
    throw new UsageError("this file is not an experiment: it needs kind: Experiment");
  }
  return found;
}
