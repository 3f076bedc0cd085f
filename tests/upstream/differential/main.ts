// Compares upstream's kube-controller-manager and kube-scheduler with ours, each on its own
// Flotilla API server and etcd. The same objects, created in the same order, must lead to the same
// state and events.
import { NO_UPSTREAM, readVersion, UPSTREAM } from "../../support/controllers.ts";
import { compareKubelets } from "./kubelets/main.ts";
import { type Scenario, ScenarioContext } from "./scenario.ts";
import { SCENARIOS } from "./scenarios/index.ts";
import { Side } from "./side.ts";
import { difference, Observer } from "./state.ts";

/** The state must stay equal on both sides for this long, since events may arrive late. */
const STABLE_MS = 1_500;
const TIMEOUT_MS = 20_000;
const POLL_INTERVAL_MS = 250;
/** Number of scenarios that run in parallel. Each one mostly waits. */
const CONCURRENCY = 6;

const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));

/**
 * Waits until both sides agree for a while. Returns the differences that remain, except those
 * already reported.
 */
async function waitForAgreement(
  observers: readonly [Observer, Observer],
  reported: ReadonlySet<string>,
): Promise<string[]> {
  const end = performance.now() + TIMEOUT_MS;
  for (let sameSince: number | undefined; ; await pause()) {
    const [expected, actual] = await Promise.all([observers[0].lines(), observers[1].lines()]);
    const found = difference(expected, actual).filter((line) => !reported.has(line));
    const now = performance.now();
    if (found.length > 0) {
      sameSince = undefined;
    } else {
      sameSince ??= now;
    }
    if (sameSince !== undefined && now - sameSince >= STABLE_MS) return [];
    if (now > end && found.length > 0) return found;
  }
}

/**
 * Runs a scenario and returns the differences after each step. A difference that remains is
 * reported once.
 */
async function runScenario(scenario: Scenario, sides: readonly [Side, Side]): Promise<string[]> {
  const namespace = scenario.name.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  const contexts = sides.map((side) => new ScenarioContext(side, namespace));
  const observers = contexts.map((ctx) => new Observer(ctx, scenario)) as [Observer, Observer];
  const report: string[] = [];
  const reported = new Set<string>();

  try {
    await Promise.all(
      contexts.map(async (ctx) => {
        await ctx.api.post("api/v1/namespaces", { metadata: { name: namespace } });
        await ctx.until("the default service account", async () =>
          Boolean(await ctx.api.find(ctx.path("serviceaccounts", "default"))),
        );
      }),
    );
    for (const [name, step] of Object.entries(scenario.steps)) {
      await Promise.all(contexts.map(step));
      const found = await waitForAgreement(observers, reported);
      for (const line of found) reported.add(line);
      if (found.length > 0) report.push(`  ${name}`, ...found.map((line) => `    ${line}`));
    }
  } catch (error) {
    report.push(`  ${(error as Error).message}`);
  }

  await Promise.all(contexts.map((ctx) => clear(ctx))).catch((error: Error) =>
    report.push(`  ${error.message}`),
  );
  return report;
}

async function clear(ctx: ScenarioContext): Promise<void> {
  const { api, namespace } = ctx;
  for (const { metadata } of await ctx.list("pods")) {
    await ctx
      .patch("pods", metadata.name, { metadata: { annotations: { end: "now" } } })
      .catch(() => undefined);
  }
  if (await api.find(`api/v1/namespaces/${namespace}`)) {
    await api.remove(`api/v1/namespaces/${namespace}`);
  }
  const isDeleted = async () => !(await api.find(`api/v1/namespaces/${namespace}`));
  await ctx
    .until("the namespace is gone", isDeleted)
    .catch((error: Error) => console.error(error.message));
}

const USAGE = `usage: npm run compare -- controllers [WORD …]  controllers and scheduler: all scenarios, or those with one of these words
       npm run compare -- kubelets [WORD …]     kubelets with containerd: all pods, or those with one of these words

KUBE_CONTROLLER_MANAGER, KUBE_SCHEDULER and KUBELET name upstream's programs, unless they are on the PATH.`;

export default async function compare(args: string[]): Promise<number> {
  const words = args.filter((arg) => !arg.startsWith("-"));
  const [flag, ...more] = args.filter((arg) => arg.startsWith("-"));
  if (flag !== undefined && (flag !== "--kubelets" || more.length > 0)) {
    console.error(USAGE);
    return flag === "--help" ? 0 : 2;
  }
  return flag === undefined ? compareControllers(words) : compareKubelets(words);
}

/**
 * Runs the scenarios whose names contain one of `words`, or all if there are none. Returns the exit
 * code.
 */
async function compareControllers(words: string[]): Promise<number> {
  if (!UPSTREAM.manager || !UPSTREAM.scheduler) {
    console.log(NO_UPSTREAM);
    return 0;
  }

  const chosen = SCENARIOS.filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  if (chosen.length === 0) {
    console.error(
      `no scenario has such a name; there are:\n${SCENARIOS.map(({ name }) => `  ${name}`).join("\n")}`,
    );
    return 2;
  }

  console.log(
    `upstream's controllers are of ${readVersion(UPSTREAM.manager)}, its scheduler of ${readVersion(UPSTREAM.scheduler)}`,
  );
  const sides = await Promise.all([Side.start("upstream"), Side.start("ours")]);
  let different = 0;

  const run = async (scenario: Scenario) => {
    const report = await runScenario(scenario, sides);
    if (report.length > 0) different++;
    console.log(
      [`${report.length > 0 ? "DIFFERENT" : "same     "} ${scenario.name}`, ...report].join("\n"),
    );
  };

  try {
    const parallel = chosen.filter(({ serial }) => !serial);
    const worker = async () => {
      for (let next = parallel.shift(); next; next = parallel.shift()) await run(next);
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, worker));
    for (const scenario of chosen.filter(({ serial }) => serial)) await run(scenario);
  } finally {
    await Promise.all(sides.map((side) => side.stop()));
  }

  console.log(
    `${chosen.length - different} of ${chosen.length} scenarios end in the same state ("-": only upstream's, "+": only ours)`,
  );
  return different > 0 ? 1 : 0;
}
