import { writeFileSync } from "node:fs";
import {
  CLUSTER_STARTING_ENV,
  type Clock,
  FatalError,
  GIT_VERSION,
  type Logger,
  type Random,
  type Tracer,
  unlessErrorCode,
} from "@flotilla/base";
import { featureGateProblem } from "./feature-gates.ts";
import {
  FlagError,
  type FlagSpecs,
  type Flags,
  flagTexts,
  HelpRequestedError,
  helpText,
  parseFlags,
} from "./flags.ts";
import { tuneLargeHeap } from "./large-heap.ts";
import { createLogger } from "./logger.ts";
import { systemClock } from "./system-clock.ts";
import { systemRandom } from "./system-random.ts";
import { createTerminalLogger, exitWithError } from "./terminal.ts";
import { ZPages } from "./z-pages.ts";

/**
 * The dependencies of every component. Tests and the simulator inject a controlled clock and
 * randomness.
 */
export interface BaseDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /** Undefined if tracing is off. */
  tracer?: Tracer | undefined;
}

/** The dependencies passed to a component's start function. */
export interface MainDeps extends BaseDeps {
  /** The component's /statusz and /flagz endpoints. */
  zPages: ZPages;
  /** See `CLUSTER_STARTING_ENV`. */
  isClusterStarting?: boolean;
}

export interface Component {
  /** Resolves when everything is closed. Called once, on SIGTERM or SIGINT. */
  stop(): Promise<void>;
  /** Set if `stop` itself tells the user about the shutdown. Otherwise it is logged. */
  readonly reportsShutdown?: boolean;
  /** After this time in `stop`, the process exits with 1. Defaults to ten seconds. */
  readonly shutdownTimeoutMs?: number;
}

const COMMON = {
  v: { type: "int", default: 0, help: "number for the log level verbosity" },
  "feature-gates": {
    type: "map",
    default: {},
    help: "Name=true pairs of feature gates; each is locked to its default in Kubernetes",
    problem: featureGateProblem,
  },
  version: { type: "bool", default: false, help: "print version information and quit" },
} as const satisfies FlagSpecs;

const SHUTDOWN_TIMEOUT_MS = 10_000;

/** Where a program's log and its failures go. */
interface Reporter {
  createLogger(command: string, verbosity: number): Logger;
  /** Reports an error and exits. `isUncaught` is false for a failed start. */
  fail(error: unknown, log: Logger, isUncaught: boolean): never;
}

const LOG_REPORTER: Reporter = {
  createLogger,
  fail(error, log, isUncaught) {
    if (!isUncaught) {
      log.error("command failed", { error });
    } else if (error instanceof FatalError) {
      log.error(error.message);
    } else {
      log.error("crashed", { error, stack: error instanceof Error ? error.stack : undefined });
    }
    process.exit(1);
  },
};

export type RunMain = <const S extends FlagSpecs>(
  command: string,
  summary: string,
  specs: S,
  start: (flags: Flags<S>, deps: MainDeps) => Promise<Component>,
  /**
   * Changes the command line before it is parsed, e.g. to add the flags for a configuration file.
   * @throws FlagError
   */
  expand?: (argv: string[]) => string[],
) => Promise<void>;

/**
 * Runs a component: parses its flags, creates its logger, starts it, and stops it on SIGTERM or
 * SIGINT. Exit codes: 0 after a graceful shutdown, 1 after a failed start or a crash, 2 for invalid
 * flags.
 */
export const runMain: RunMain = (...args) => run(LOG_REPORTER, ...args);

/**
 * Returns the `runMain` of a program on the user's terminal, which prints sentences instead of JSON.
 * @param failureCode the exit code after a failed start or a crash
 */
export function createTerminalMain(failureCode: number): RunMain {
  const reporter: Reporter = {
    createLogger: () => createTerminalLogger(),
    fail: (error) => exitWithError(error, failureCode),
  };
  return (...args) => run(reporter, ...args);
}

async function run<const S extends FlagSpecs>(
  reporter: Reporter,
  command: string,
  summary: string,
  specs: S,
  start: (flags: Flags<S>, deps: MainDeps) => Promise<Component>,
  expand = (argv: string[]): string[] => argv,
): Promise<void> {
  const all = { ...COMMON, ...specs };

  const flags = readFlags(command, summary, all, expand);
  const log = reporter.createLogger(command, flags.v as number);
  setProcessName(command);
  tuneLargeHeap();

  const crash = (error: unknown) => reporter.fail(error, log, true);
  process.on("uncaughtException", crash);
  process.on("unhandledRejection", crash);

  try {
    const zPages = new ZPages(systemClock, command, flagTexts(all, flags));
    const component = await start(flags as Flags<S>, {
      clock: systemClock,
      random: systemRandom,
      log,
      zPages,
      isClusterStarting: process.env[CLUSTER_STARTING_ENV] === "true",
    });
    stopOnSignal(component, log);
  } catch (error) {
    reporter.fail(error, log, false);
  }
}

function readFlags<const S extends FlagSpecs>(
  command: string,
  summary: string,
  specs: S,
  expand: (argv: string[]) => string[],
): Flags<S> {
  try {
    const flags = parseFlags(specs, expand(process.argv.slice(2)));
    if ((flags as { version?: boolean }).version) {
      process.stdout.write(`${command} ${GIT_VERSION}\n`);
      process.exit(0);
    }
    return flags;
  } catch (error) {
    if (error instanceof HelpRequestedError) {
      process.stdout.write(helpText(command, summary, specs));
      process.exit(0);
    }
    if (!(error instanceof FlagError)) throw error;
    process.stderr.write(`Error: ${error.message}\nSee '${command} --help'.\n`);
    process.exit(2);
  }
}

function stopOnSignal(component: Component, log: Logger): void {
  let stopping = false;
  const stop = (signal: string) => {
    if (stopping) return;
    stopping = true;
    if (!component.reportsShutdown) log.info("stopping", { signal });
    setTimeout(() => process.exit(1), component.shutdownTimeoutMs ?? SHUTDOWN_TIMEOUT_MS).unref();
    component.stop().then(
      () => process.exit(0),
      (error) => {
        log.error("graceful shutdown failed", { error });
        process.exit(1);
      },
    );
  };
  process.on("SIGTERM", () => stop("SIGTERM"));
  process.on("SIGINT", () => stop("SIGINT"));
}

/** Sets the name that `pgrep` and `top` use. Unlike `process.title`, it keeps the arguments. */
function setProcessName(command: string): void {
  unlessErrorCode(["ENOENT", "EACCES", "EROFS"], () =>
    writeFileSync("/proc/self/comm", command.replace(/^flotilla-/, "")),
  );
}
