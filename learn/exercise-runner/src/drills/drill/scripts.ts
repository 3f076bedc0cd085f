import { waitFor, withTimeout } from "@flotilla/base";
import type { Bound, Check, Drill, Fixture } from "@flotilla/exercises/drills";
import type { ScriptResult } from "../../labs/core.ts";
import type { DrillEnvironment } from "./environment.ts";

const SCRIPT_TIMEOUT_MS = 120_000;
const ATTEMPT_TIMEOUT_MS = 15_000;
/**
 * Checks are repeated quickly at first, because a learner is waiting, and then more slowly, because
 * they cost CPU time.
 */
const MIN_INTERVAL_MS = 200;
const MAX_INTERVAL_MS = 3_000;
const MAX_OUTPUT_LINES = 8;

/** A check with the fixture whose variables it uses. */
export interface OwnedCheck {
  owner: Bound<Fixture>;
  check: Check;
}

/** How a script has ended. */
export interface Outcome {
  passed: boolean;
  code: number;
  /** The tail of the script's output. It is for authors, since it may give a cause away. */
  output: string;
  /**
   * The archives in which the script has saved files before replacing them. It announces each with
   * the line "undo: NODE PATH".
   */
  archives: { node: string; path: string }[];
}

/** Thrown when a script of a drill has failed. */
export class ScriptError extends Error {
  override name = "ScriptError";
}

const toOutcome = ({ code, output, errors }: ScriptResult): Outcome => ({
  passed: code === 0,
  code,
  output: `${output}${errors}(exit code ${code})`.split("\n").slice(-MAX_OUTPUT_LINES).join("\n"),
  archives: [...output.matchAll(/^undo: (\S+) (\S+)$/gm)].map(([, node = "", path = ""]) => ({
    node,
    path,
  })),
});

/** Runs the scripts of one drill. */
export class DrillScripts {
  private readonly env: DrillEnvironment;
  private readonly drill: Drill;

  constructor(env: DrillEnvironment, drill: Drill) {
    this.env = env;
    this.drill = drill;
  }

  async run(
    owner: Bound<Fixture>,
    script: string,
    timeoutMs = SCRIPT_TIMEOUT_MS,
  ): Promise<Outcome> {
    if (script === "") return { passed: true, code: 0, output: "", archives: [] };
    const { namespace, library, manifests } = this.drill;
    const scripts = this.env.scripts(namespace, owner.variables, manifests);
    return toOutcome(
      await withTimeout(this.env.lab.deps.clock, timeoutMs, (signal) =>
        scripts.run(`${library}\n${script}`, signal),
      ),
    );
  }

  /**
   * Runs a script that must succeed.
   * @param what names the script in the error
   * @throws ScriptError
   */
  async mustRun(owner: Bound<Fixture>, what: string, script: string): Promise<void> {
    const { passed, output } = await this.run(owner, script);
    if (!passed) throw new ScriptError(`${what} of ${owner.name} failed:\n${output}`);
  }

  /** Runs a short script, such as a check, once. */
  attempt(owner: Bound<Fixture>, script: string): Promise<Outcome> {
    return this.run(owner, script, ATTEMPT_TIMEOUT_MS);
  }

  /**
   * Repeats a check until it passes or fails, as expected, or until the time is up. Returns its
   * last outcome.
   */
  async until(
    { owner, check }: { owner: Bound<Fixture>; check: Pick<Check, "run"> },
    expected: "passes" | "fails",
    timeoutMs: number,
    minAttempts = 1,
  ): Promise<Outcome> {
    const { clock } = this.env.lab.deps;
    const startMs = clock.monotonic();
    const intervalMs = (waitedMs: number) =>
      Math.min(Math.max(waitedMs / 8, MIN_INTERVAL_MS), MAX_INTERVAL_MS);
    return waitFor(clock, { intervalMs }, async ({ attempt }) => {
      const outcome = await this.attempt(owner, check.run);
      const isLast = clock.monotonic() - startMs >= timeoutMs && attempt + 1 >= minAttempts;
      const isAsExpected = expected === "passes" ? outcome.passed : !outcome.passed;
      return isAsExpected || isLast ? outcome : undefined;
    });
  }
}
