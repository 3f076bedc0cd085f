// Proves that drills are fair: a cause breaks the cluster, its texts are true, the cluster doesn't
// heal by itself, the solution passes grading, and crude shortcuts don't. It uses the same setup,
// grading and teardown as a learner's drill.
import { sleep } from "@flotilla/base";
import {
  type Catalog,
  type Cause,
  type Drill,
  findDraw,
  fits,
  type Inventory,
  isTask,
  type Needs,
  pickCauses,
} from "@flotilla/exercises/drills";
import { DrillError } from "../errors.ts";
import { describeCluster } from "./cluster.ts";
import type { DrillEnvironment, Selection } from "./environment.ts";
import { type Grade, getRecoveryTimeout, grade } from "./grade.ts";
import {
  deploy,
  drillFor,
  inject,
  release,
  reserve,
  saveCluster,
  type TearDownOptions,
  tearDown,
} from "./lifecycle.ts";
import { DrillScripts } from "./scripts.ts";

/** The slowest symptom is a runtime that hangs, which a kubelet reports after two minutes. */
const CLAIM_TIMEOUT_MS = 150_000;

export interface ProofOptions {
  /** Causes and topics. Empty for all. */
  names: readonly string[];
  seed: number;
  only?: "solution" | "shortcuts" | undefined;
  /** Solves this many random drills with several causes instead. */
  combinations?: number | undefined;
  /** How long the symptoms get to disappear when they must not. */
  symptomTimeoutMs: number;
  discard?: boolean | undefined;
}

/**
 * One run of a drill, from setup to teardown. It is JSON, and works on any cluster that is large
 * enough.
 */
export interface Trial {
  title: string;
  selection: Selection;
  plan:
    | { kind: "solution" }
    | { kind: "other-solution" | "shortcut"; name: string }
    | { kind: "combination" };
}

export interface TrialResult {
  title: string;
  /** Why the trial has failed. Undefined if it has passed. */
  problem?: string;
  /** How long each phase has taken. The first two are what a learner waits for the ticket. */
  durationsMs: Partial<Record<"deploy" | "break" | "proof" | "teardown", number>>;
  /** Why the snapshot had to be restored, if it was. */
  restoredFor?: string;
}

/**
 * Returns the trials that fit a cluster, and the requested causes that don't.
 * @throws DrillError for an unknown name
 */
export function planTrials(
  catalog: Catalog,
  cluster: Needs,
  options: ProofOptions,
): { trials: Trial[]; skipped: string[] } {
  const { names, seed, only, combinations } = options;

  const isNamed = (cause: Cause, name: string) => name === cause.name || name === cause.topic;
  const unknown = names.find((name) => !catalog.causes.some((cause) => isNamed(cause, name)));
  if (unknown !== undefined) throw new DrillError((messages) => messages.noCause(unknown));

  const requested = catalog.causes.filter(
    (cause) => names.length === 0 || names.some((name) => isNamed(cause, name)),
  );
  const causes = requested.filter(({ needs }) => fits(needs, cluster));
  const skipped = requested.filter((cause) => !causes.includes(cause)).map(({ name }) => name);
  if (combinations !== undefined) {
    return { trials: planCombinations(catalog, cluster, causes, seed, combinations), skipped };
  }

  const trials = causes.flatMap(({ name, level, otherSolutions, shortcuts }): Trial[] => {
    const selection = { draw: { seed, level }, causes: [name], isChosen: true };
    const toTrials = (kind: "other-solution" | "shortcut", answers: readonly { name: string }[]) =>
      answers.map(
        (each): Trial => ({
          title: `${name}: ${kind.replace("-", " ")} ${each.name}`,
          selection,
          plan: { kind, name: each.name },
        }),
      );

    const solutions: Trial[] = [
      { title: `${name}: solution`, selection, plan: { kind: "solution" } },
      ...toTrials("other-solution", otherSolutions),
    ];
    return [
      ...(only === "shortcuts" ? [] : solutions),
      ...(only === "solution" ? [] : toTrials("shortcut", shortcuts)),
    ];
  });

  return { trials, skipped };
}

/**
 * Draws drills as learners get them, and keeps distinct combinations that have one of the `wanted`
 * causes.
 */
function planCombinations(
  catalog: Catalog,
  cluster: Needs,
  wanted: readonly Cause[],
  firstSeed: number,
  count: number,
): Trial[] {
  const trials = new Map<string, Trial>();
  const seedsMax = count * catalog.causes.length;
  for (let tried = 0; trials.size < count && tried < seedsMax; tried++) {
    const draw = findDraw(
      catalog,
      { seed: firstSeed + tried, level: tried % 2 === 0 ? 3 : 2 },
      ({ needs }) => fits(needs, cluster),
    );
    const picked = draw ? pickCauses(catalog, draw) : [];
    if (!draw || picked.length < 2 || !picked.some((cause) => wanted.includes(cause))) continue;
    const causes = picked.map(({ name }) => name);
    const title = `--level ${draw.level} --seed ${draw.seed} (${causes.join(" + ")})`;
    trials.set(causes.toSorted().join(), {
      title,
      selection: { draw, causes, isChosen: false },
      plan: { kind: "combination" },
    });
  }
  return [...trials.values()];
}

/**
 * Runs all trials on one cluster.
 * @throws DrillError if the cluster is unsuitable
 */
export async function prove(
  env: DrillEnvironment,
  options: ProofOptions,
  report: (result: TrialResult) => void,
  notify: TearDownOptions["notify"],
): Promise<string[]> {
  const { trials, skipped } = planTrials(env.catalog, (await describeCluster(env)).size, options);

  // Once the cluster is saved, later restores only replace what a trial has left.
  let discard = options.discard === true;
  const onSaved = () => {
    discard = true;
  };
  for (const trial of trials) {
    report(await runTrial(env, trial, options.symptomTimeoutMs, { discard, notify, onSaved }));
  }
  return skipped;
}

/**
 * Runs one trial and returns its result.
 * @throws DrillError if the cluster is unsuitable
 */
export function runTrial(
  env: DrillEnvironment,
  { title, selection, plan }: Trial,
  symptomTimeoutMs: number,
  options: TearDownOptions = { discard: false, notify() {} },
): Promise<TrialResult> {
  const { clock } = env.lab.deps;
  return env.lab.withLock(async () => {
    if (env.active()) throw new DrillError((messages) => messages.stopFirst);

    const result: TrialResult = { title, durationsMs: {} };
    let phaseStartMs = clock.monotonic();
    const endPhase = (name: keyof TrialResult["durationsMs"]) => {
      result.durationsMs[name] = Math.round(clock.monotonic() - phaseStartMs);
      phaseStartMs = clock.monotonic();
    };

    const before = await saveCluster(env, { force: false, notify: options.notify });
    const active = await reserve(env, selection, { before });
    const drill = drillFor(env, active);
    try {
      const proof = new Proof(
        env,
        drill,
        await deploy(env, drill, active.before),
        symptomTimeoutMs,
      );
      await proof.expectDetected({ expected: false, when: "before break" });
      endPhase("deploy");

      await inject(env, drill);
      endPhase("break");

      if (plan.kind === "shortcut") {
        await proof.shortcutFails(plan.name);
      } else if (plan.kind === "other-solution") {
        await proof.otherSolutionPasses(plan.name);
      } else {
        if (plan.kind === "combination") {
          await proof.ticketStaysTrue();
        } else {
          await proof.textsAreTrue();
        }
        await proof.solutionsPass();
      }
    } catch (error) {
      result.problem = (error as Error).message;
    }
    endPhase("proof");

    const { problems, outcome } = await tearDown(env, active, { ...options, isTrial: true });
    await release(env, active.before);
    endPhase("teardown");

    if (outcome === "restored") {
      result.restoredFor = problems.join(", ");
    } else if (problems.length > 0) {
      result.problem ??= `the cluster isn't as before after cleanUp: ${problems.join(", ")}`;
    }
    return result;
  });
}

/**
 * The assertions about a drill that has been deployed. Each throws an Error that tells the author
 * what is wrong.
 */
class Proof {
  private readonly env: DrillEnvironment;
  private readonly drill: Drill;
  private readonly healthy: Inventory;
  private readonly symptomTimeoutMs: number;
  private readonly scripts: DrillScripts;

  constructor(env: DrillEnvironment, drill: Drill, healthy: Inventory, symptomTimeoutMs: number) {
    this.env = env;
    this.drill = drill;
    this.healthy = healthy;
    this.symptomTimeoutMs = symptomTimeoutMs;
    this.scripts = new DrillScripts(env, drill);
  }

  async expectDetected(
    { expected, when }: { expected: boolean; when: string },
    causes = this.drill.causes,
  ): Promise<void> {
    for (const cause of causes.filter((each) => !isTask(each))) {
      const { passed, output } = await this.scripts.attempt(cause, cause.detect);
      if (passed !== expected) {
        throw new Error(
          `detect of ${cause.name} must ${expected ? "pass" : "fail"} ${when}:\n${output}`,
        );
      }
    }
  }

  /** Tests the claims of the hints and the debrief, and meanwhile the ticket. */
  async textsAreTrue(): Promise<void> {
    const results = await Promise.allSettled([
      this.doingNothingFails(),
      ...this.drill.causes.flatMap((owner) =>
        owner.claims.map(async (check) => {
          const outcome = await this.scripts.until({ owner, check }, "passes", CLAIM_TIMEOUT_MS);
          if (!outcome.passed) {
            throw new Error(`the claim "${check.says}" is false:\n${outcome.output}`);
          }
        }),
      ),
    ]);
    const problems = results
      .filter((each) => each.status === "rejected")
      .map((each) => (each.reason as Error).message);
    if (problems.length > 0) throw new Error(problems.join("\n"));
  }

  /**
   * Proves that the drill fails without a repair. The ticket's own symptom must persist. It isn't
   * enough that some other check fails.
   */
  async doingNothingFails(timeoutMs = this.symptomTimeoutMs): Promise<void> {
    for (const symptom of this.drill.symptoms) {
      const { passed } = await this.scripts.until(
        { owner: symptom, check: symptom.check },
        "passes",
        timeoutMs,
      );
      if (passed) {
        throw new Error(`the symptom ${symptom.name} disappears although nothing was repaired`);
      }
    }
  }

  /**
   * Lets the causes of a combination take full effect, as they do while a learner reads the ticket.
   * None may undo another's symptom.
   */
  async ticketStaysTrue(): Promise<void> {
    await sleep(this.env.lab.deps.clock, this.symptomTimeoutMs);
    await this.doingNothingFails(0);
  }

  /**
   * Proves that the causes' solutions repair the cluster. Each cause must still be in place when
   * its turn comes. Otherwise, the learner would have to name a cause that they never saw.
   */
  async solutionsPass(): Promise<void> {
    for (const cause of this.drill.causes.toReversed()) {
      await this.expectDetected({ expected: true, when: "before its solution" }, [cause]);
      await this.scripts.mustRun(cause, "solution", cause.solution);
    }
    const result = await grade(this.env, this.drill, this.healthy, getRecoveryTimeout(this.drill));
    if (result.failed) throw new Error(`the solution ${formatVerdict(result)}`);
    await this.expectDetected({ expected: false, when: "after its solution" });
  }

  /** Proves that grading accepts a correct answer that isn't the author's own. */
  async otherSolutionPasses(name: string): Promise<void> {
    for (const cause of this.drill.causes) {
      for (const { run } of cause.otherSolutions.filter((solution) => solution.name === name)) {
        await this.scripts.mustRun(cause, `the solution ${name}`, run);
      }
    }
    const result = await grade(this.env, this.drill, this.healthy, getRecoveryTimeout(this.drill));
    if (result.failed) throw new Error(`the solution ${formatVerdict(result)}`);
  }

  /**
   * Proves that a shortcut doesn't pass. A shortcut must fail at the stage that its author expects.
   * If it failed earlier by accident, the later stage would be untested.
   */
  async shortcutFails(name: string): Promise<void> {
    for (const cause of this.drill.causes) {
      for (const { run, fails } of cause.shortcuts.filter((shortcut) => shortcut.name === name)) {
        await this.scripts.mustRun(cause, `the shortcut ${name}`, run);
        const result = await grade(
          this.env,
          this.drill,
          this.healthy,
          fails === "symptoms" ? this.symptomTimeoutMs : getRecoveryTimeout(this.drill),
        );
        if (result.failed !== fails) {
          throw new Error(
            `the shortcut must fail at the stage ${fails}, but it ${formatVerdict(result)}`,
          );
        }
      }
    }
  }
}

function formatVerdict({ failed, findings }: Grade): string {
  const failures = findings
    .filter(({ passed }) => !passed)
    .map(({ text, output }) => `✗ ${text.en}\n${output}`);
  return failed ? `fails at the stage ${failed}:\n${failures.join("\n")}` : "passes";
}

/** Formats a result as one line, followed by the indented problem. */
export function trialText({ title, problem, durationsMs, restoredFor }: TrialResult): string {
  const phases = Object.entries(durationsMs).map(
    ([phase, durationMs]) => `${phase} ${(durationMs / 1000).toFixed(1)} s`,
  );
  const details = [problem, restoredFor && `the snapshot was restored: ${restoredFor}`].flatMap(
    (text) => (text ? text.trim().split("\n") : []),
  );
  return [`${problem === undefined ? "✓" : "✗"} ${title} (${phases.join(", ")})`, ...details].join(
    "\n    ",
  );
}
