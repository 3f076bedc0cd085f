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

/**
 * Runs a component: parses its flags, creates its logger, starts it, and stops it on SIGTERM or
 * SIGINT. Exit codes: 0 after a graceful shutdown, 1 after a failed start or a crash, 2 for invalid
 * flags.
 * @param expand changes the command line before it is parsed, for example to add the flags for a
 *   configuration file. It may throw a FlagError
 */
export async function runMain<const S extends FlagSpecs>(
  command: string,
  summary: string,
  specs: S,
  start: (flags: Flags<S>, deps: MainDeps) => Promise<Component>,
  expand = (argv: string[]): string[] => argv,
): Promise<void> {
  const all = { ...COMMON, ...specs };

  const flags = readFlags(command, summary, all, expand);
  const log = createLogger(command, flags.v as number);
  setProcessName(command);
  tuneLargeHeap();

  const crash = (error: unknown) => {
    if (error instanceof FatalError) {
      log.error(error.message);
    } else {
      log.error("crashed", { error, stack: error instanceof Error ? error.stack : undefined });
    }
    process.exit(1);
  };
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
    log.error("command failed", { error });
    process.exit(1);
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
    log.info("stopping", { signal });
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
