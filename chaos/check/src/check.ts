import type { KubeObject, Pod } from "@flotilla/api";
import { errorMessage, formatDuration, rfc3339 } from "@flotilla/base";
import { durationToMs, readExperiment } from "@flotilla/chaos-experiment";
import type { ClusterConnection, Outcome } from "@flotilla/chaos-runner";
import { describeBlockedEgress, type Fact, formatCount, formatFacts } from "@flotilla/chaos-runner";
import type { BaseDeps } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import type { StatusReply } from "@flotilla/rpc/control";
import type { Adaptation } from "./adapt/index.ts";
import { withLocalVolumes } from "./adapt/storage.ts";
import { findCopyProblem } from "./copies/conflicts.ts";
import { Copies, type Copy, NotReadyError } from "./copies/copies.ts";
import { explainCopy } from "./copies/explain.ts";
import { CopyPool, type CopyPoolDeps, limitLanes, MAIN_LANE } from "./copies/pool.ts";
import { applyPatches, listNamespaces } from "./copies/relocate.ts";
import { type CheckConfig, isIdentified, type OwnLoad } from "./input/config.ts";
import {
  type Baseline,
  type Behavior,
  describeRequest,
  describeWorkloads,
  type Workload,
  ZONE,
} from "./model/application.ts";
import type { DataStore, UntestedStore } from "./model/data-store.ts";
import type { Patch } from "./model/patch.ts";
import type { Job } from "./model/records.ts";
import { changesVersion, type Scenario } from "./model/scenario.ts";
import type { Upgrade } from "./model/upgrade.ts";
import { Recorder } from "./observe/recorder.ts";
import { createLoad, toBaseline } from "./plan/calibrate.ts";
import { resolveRequest } from "./plan/entry-points.ts";
import { getRecoveryMs, POWER_FAILURE_MS, writeControl } from "./plan/experiment.ts";
import {
  chooseRequests,
  type LearnDeps,
  learnBehavior,
  learnOldBehavior,
  tryRequest,
  waitForProxies,
} from "./plan/learn.ts";
import { describeOwnLoad } from "./plan/own-load.ts";
import { listOversized, listScenarios, selectScenarios } from "./plan/scenarios.ts";
import { formatFailures, type Report, summarizeResult } from "./report/report.ts";
import { listGaps, markPartial } from "./run/coverage.ts";
import { Lanes, type LanesDeps } from "./run/lanes.ts";
import { startNeighbor } from "./run/neighbor.ts";
import { testHypotheses } from "./run/prove.ts";
import {
  acceptConclusions,
  decideVerdict,
  describeCause,
  type Finding,
  identifyCause,
  listFindings,
  listFlaws,
  type ScenarioResult,
} from "./run/result.ts";
import {
  type ExperimentRun,
  listRequests,
  runScenario,
  type ScenarioDeps,
} from "./run/run-scenario.ts";
import {
  chooseComparison,
  isOnlyInUpgrade,
  judgeAge,
  type OldCopy,
  runUpgrade,
  withdrawIfRepaired,
} from "./run/upgrade.ts";
import { WorkTracker } from "./run/work.ts";
import { findDataStores } from "./stores/recognize.ts";

/** How long a copy gets jobs before its scenarios, to show that it does them. */
const WORK_CONTROL_MS = 1000;
const SYNC_TIMEOUT_MS = 60_000;

export interface CheckInput
  extends Pick<
    Adaptation,
    "objects" | "supporting" | "substitutions" | "upgradeHooks" | "skippedWorkloads"
  > {
  /** The application's name, a DNS label. */
  name: string;
  /** The commit of the manifests, if they are in a Git repository. */
  commit: string | undefined;
  /** Where the values of a chart are from, for the report. */
  values: Fact[];
  /** The upgrade from the old version, with `--from`. */
  upgrade: Upgrade | undefined;
  config: CheckConfig;
  /** The names or types of the scenarios to run. If the list is empty, all run. */
  scenarios: readonly string[];
  maxLanes: number;
  /** The host's free memory, before the temporary cluster was created. */
  availableMemoryBytes: number;
  provesFixes: boolean;
  /** The timeout for the application's first start, which may have to pull images. */
  timeoutMs: number;
  controlSocket: string;
}

export interface CheckDeps extends BaseDeps, ClusterConnection {
  runExperiment: (input: ExperimentRun, signal: AbortSignal) => Promise<Outcome>;
  /** Shows progress. */
  print: (text: string) => void;
  signal: AbortSignal;
}

/**
 * Deploys an application in a temporary cluster, runs its scenarios, and tests the hypotheses. If the
 * check is interrupted after the scenarios were chosen, it returns a report of the results so far.
 * @throws Error if the application doesn't start or respond
 */
export async function runCheck(input: CheckInput, deps: CheckDeps): Promise<Report> {
  const check = new Check(input, deps, await deps.control.status());

  try {
    await check.startRecording();
    await check.installSupporting();
    const { copy, behavior } = await check.deployAndLearn();
    const scenarios = check.plan(copy, behavior);

    try {
      await check.runScenarios(scenarios, copy, behavior);
      await check.compareWithOldVersion(behavior);
      if (input.provesFixes) await check.testHypotheses(scenarios, behavior);
    } catch (error) {
      if (!deps.signal.aborted) throw error;
    }
    return await check.buildReport(copy, behavior);
  } finally {
    check.stopRecording();
  }
}

function describeLoad({ requests, baseline }: Behavior, config: CheckConfig): Fact[] {
  if (requests.length === 0 && !config.load) {
    return [["Requests", "none, because no Service serves HTTP or gRPC"]];
  }

  const { perSecond, failures, medianMs } = baseline;
  const limit =
    perSecond < config.perSecond && !config.load
      ? ` instead of ${config.perSecond}, because requests queued or failed at higher rates`
      : "";
  const names = config.load
    ? describeOwnLoad(config.load)
    : requests.map(describeRequest).join(", ");
  return [
    ["Requests", `${names}; ${perSecond} per second${limit}`],
    [
      "Control",
      `${failures.length} of ${baseline.requests} requests failed without a fault; the median took ${Math.round(medianMs)} ms`,
    ],
  ];
}

const describeStore = ({ id, title, replicas, notes }: DataStore): Fact => [
  "Data store",
  `${id} (${title}, ${formatCount(replicas, "server")}). ${notes.join(" ")}`,
];

const omitChanges = (scenarios: readonly Scenario[]): Scenario[] =>
  scenarios.filter((scenario) => !changesVersion(scenario));

/** Returns the images of the containers, with the beginning of the registry's digest. */
function listRunningImages(pods: readonly Pod[]): string[] {
  const images = pods.flatMap(({ spec, status }) =>
    (status?.containerStatuses ?? []).map(({ name, imageID }) => {
      const { image = "" } = spec?.containers.find((container) => container.name === name) ?? {};
      const digest = /@(sha256:\w{12})/.exec(imageID)?.[1];
      return digest && !image.includes("@") ? `${image} (${digest})` : image;
    }),
  );
  return [...new Set(images)].sort();
}

/** Implements the steps of `runCheck`, in order, and holds what they have found so far. */
class Check {
  private readonly input: CheckInput;
  private readonly deps: CheckDeps;
  private readonly status: StatusReply;
  private readonly startMs: number;
  private readonly recorder: Recorder;
  private readonly copies: Copies;
  private readonly finished = new AbortController();

  private readonly notes = new Set<string>();
  /** The IDs of the findings that have been printed. */
  private readonly announced = new Set<string>();
  private facts: Fact[] = [];
  private readonly skippedRequests = new Set<string>();
  private images: string[] = [];
  private oldImages: string[] = [];
  private maxLanes = 1;
  /** How long the first copy took. Hooks and operators can make that much longer than a pod's start. */
  private deploymentMs = 0;
  /** The most recent `Lanes`. Their main copy must be removed before the next ones start. */
  private lanes: Lanes | undefined;
  private work: WorkTracker | undefined;
  /** The jobs that a copy has got while its behavior was learned. */
  private readonly backlog: Job[] = [];
  /** What was learned from the first copy of the old version. */
  private oldBehavior: Behavior | undefined;
  private supportingNamespaces: string[] = [];
  private untestedStores: UntestedStore[] = [];
  private oversized: Scenario[] = [];
  private readonly results: ScenarioResult[] = [];
  private findings: Finding[] = [];

  constructor(input: CheckInput, deps: CheckDeps, status: StatusReply) {
    this.input = input;
    this.deps = deps;
    this.status = status;
    this.startMs = deps.clock.monotonic();
    this.recorder = new Recorder(deps);
    this.copies = new Copies("check", {
      ...deps,
      discoverKinds: deps.requests.discoverKinds,
      listPods: () => this.recorder.view.pods.lister.list(),
      note: this.note,
    });
  }

  startRecording(): Promise<void> {
    const nodes = this.status.nodes.map(({ name }) => name);
    return this.recorder.start(nodes, this.finished.signal);
  }

  /** Installs what `--with` names. It stays until the cluster is deleted. */
  async installSupporting(): Promise<void> {
    const { supporting } = this.input;
    if (supporting.length === 0) return;
    this.progress(`Installing ${formatCount(supporting.length, "object")} of --with`);
    const { placement } = await this.deploy(supporting, "what --with installs");
    this.supportingNamespaces = [...placement.namespaces.values()];
  }

  /**
   * Deploys the main copy, and learns how the application behaves. If either fails, the error
   * includes a diagnosis of the copy.
   */
  async deployAndLearn(): Promise<{ copy: Copy; behavior: Behavior }> {
    const { objects, config, timeoutMs } = this.input;
    this.progress(`Deploying a copy of ${formatCount(objects.length, "object")}`);
    const startMs = this.deps.clock.monotonic();
    const deployed = await this.deploy(objects, "the application");
    this.deploymentMs = this.deps.clock.monotonic() - startMs;

    try {
      const requests = config.load
        ? []
        : await chooseRequests(config.requests, objects, deployed, this.learnDeps);
      const copy = await this.copies.update(deployed, timeoutMs);
      this.images = listRunningImages(this.copies.listPods(copy.placement));
      if (requests.length > 0) {
        this.progress("Calibrating the load, and running it without a fault");
      }
      const control = config.load && (await this.runOwnControl(config.load, copy));
      const learned = await learnBehavior(requests, config, copy, this.learnDeps, control);
      const behavior = { ...learned, stores: await this.findStores(copy) };
      this.work = this.createWorkTracker(copy, behavior);
      await this.waitForBacklog(copy);
      await this.requireWorkDone(copy, behavior);
      return { copy, behavior };
    } catch (error) {
      if (this.deps.signal.aborted) throw error;
      throw new Error(await this.addDiagnosis(errorMessage(error), deployed), { cause: error });
    }
  }

  /** Chooses the scenarios, and prints the plan. */
  plan({ workloads }: Copy, behavior: Behavior): Scenario[] {
    const { config, objects, upgrade } = this.input;
    const all = this.listScenarios(workloads, behavior, upgrade !== undefined);
    const selected = selectScenarios(all, this.input.scenarios, this.untestedStores);
    this.oversized = listOversized(selected, workloads, this.input.availableMemoryBytes);
    const scenarios = selected.filter((scenario) => !this.oversized.includes(scenario));
    const known = [
      ...workloads.map(({ id }) => id),
      ...objects.map(({ metadata }) => metadata.name),
    ];
    for (const { workload } of config.accept) {
      if (workload && !known.includes(workload)) {
        this.note(
          `The check file accepts something of the workload ${workload}, which doesn't exist`,
        );
      }
    }

    const pods = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
    const problem = config.load ? "your load may name the main copy" : findCopyProblem(objects);
    this.maxLanes = problem ? 1 : limitLanes(this.input.maxLanes, pods);

    if (scenarios.some(({ type }) => type === "power-failure" || type === "zone-failure")) {
      this.note(
        `The power failure ends after ${POWER_FAILURE_MS / 1000} s. Kubernetes would replace the node's pods five minutes later, which is not measured`,
      );
    }

    const pace = this.maxLanes > 1 ? `up to ${this.maxLanes} at a time` : "one at a time";
    this.facts = [
      ["Workloads", describeWorkloads(workloads)],
      ...(upgrade ? [["Old version", upgrade.origin] as Fact] : []),
      ...describeLoad(behavior, config),
      [
        "Calls",
        behavior.calls.map(({ from, to }) => `${from} -> ${to}`).join(", ") || "none were seen",
      ],
      ...(config.processed
        ? [["Consumers", behavior.consumers.join(", ") || "none were seen"] as Fact]
        : []),
      ...behavior.stores.map(describeStore),
      ["Scenarios", `${scenarios.length}, ${pace}${problem ? `, because ${problem}` : ""}`],
    ];

    const notes = [...this.notes].map((note): Fact => ["Note", `${note}.`]);
    this.progress("Plan");
    this.deps.print(formatFacts([...this.facts, ...notes], " ".repeat(10)));
    return scenarios;
  }

  /** Runs the scenarios, and keeps their results and findings, even if it is interrupted. */
  async runScenarios(
    scenarios: readonly Scenario[],
    copy: Copy,
    behavior: Behavior,
  ): Promise<void> {
    // Parallel scenarios would add the image at the same time.
    if (scenarios.some(({ type }) => type === "broken-rollout" || type === "cpu-starvation")) {
      await this.deps.control.ensurePauseImage();
    }

    const { results } = this;
    try {
      // No other copy may exist during an upgrade.
      const hasChanges = scenarios.some(changesVersion);
      if (hasChanges) await this.copies.remove(copy.placement);
      results.push(...(await this.runChanges([], scenarios, behavior)));
      const options = { results, ...(!hasChanges && { main: copy }) };
      await this.runOnCopies(this.input.objects, omitChanges(scenarios), behavior, options);
    } finally {
      this.findings = listFindings(this.results);
    }
  }

  /** Repeats the findings' scenarios with the old version, to tell which findings are new. */
  async compareWithOldVersion(behavior: Behavior): Promise<void> {
    const { upgrade } = this.input;
    if (!upgrade) return;
    for (const finding of this.findings) finding.age = isOnlyInUpgrade(finding) ? "new" : "unknown";
    const open = this.findings.filter(({ age, cause }) => age === "unknown" && !cause.accepted);
    if (open.length === 0) return;

    this.progress("Looking for the findings in the old version");
    await this.lanes?.close();
    const old = await this.deployOld(upgrade.oldObjects, behavior).catch((error) => {
      this.deps.signal.throwIfAborted();
      this.note(`The old version doesn't work: ${errorMessage(error)}`);
    });
    if (!old) return;

    const available = this.listScenarios(old.copy.workloads, old.behavior);
    const chosen = new Map(open.map((finding) => [finding, chooseComparison(finding, available)]));
    const selected = available.filter((scenario) => [...chosen.values()].includes(scenario));
    const results = await this.runOnCopies(upgrade.oldObjects, selected, old.behavior, {
      main: old.copy,
    });
    for (const [finding, scenario] of chosen) {
      const result = results.find((each) => each.scenario === scenario);
      finding.age = judgeAge(finding, result, old.copy.workloads);
      withdrawIfRepaired(finding, this.results);
    }
  }

  /** Repeats scenarios with the findings' patches, to test whether the patches work. */
  async testHypotheses(scenarios: readonly Scenario[], behavior: Behavior): Promise<void> {
    await testHypotheses(this.findings, scenarios, this.input.objects, {
      onRound: (attempts) =>
        this.progress(
          `Trying ${attempts.map(({ hypothesis }) => hypothesis.change).join(", and ")}`,
        ),
      rerun: async (patches, selected) => {
        await this.lanes?.close();
        const results = await this.runChanges(patches, selected, behavior);
        const objects = applyPatches(this.input.objects, patches);
        return this.runOnCopies(objects, omitChanges(selected), behavior, { results });
      },
    });
    acceptConclusions(this.findings, this.results, this.input.config);
  }

  async buildReport({ workloads }: Copy, behavior: Behavior): Promise<Report> {
    const { name, commit, substitutions } = this.input;
    const gaps = listGaps({
      ...this.input,
      skippedRequests: [...this.skippedRequests],
      untestedStores: this.untestedStores,
      oversized: this.oversized,
      workloads,
      behavior,
      results: this.results,
    });
    const results = markPartial(this.results, gaps);

    const { clock, control, signal } = this.deps;
    const { distribution } = this.status;
    const blocked = await control.listBlockedEgress();
    const blockedNote = describeBlockedEgress(blocked);
    if (blockedNote) this.note(blockedNote);

    return {
      name,
      date: rfc3339(clock.now()),
      verdict: signal.aborted ? "aborted" : decideVerdict(results, this.findings),
      plan: this.facts,
      conditions: [
        ...(commit ? [["Commit", commit] as Fact] : []),
        ...this.input.values,
        ["Images", this.images.join(", ")],
        ...(this.oldImages.length > 0 ? [["Old images", this.oldImages.join(", ")] as Fact] : []),
        [
          "Cluster",
          `${distribution}, ${formatCount(this.listWorkers().length, "worker")}, nftables mode, upstream's timing`,
        ],
      ],
      notes: [...this.notes],
      blockedEgress: blocked.destinations,
      substitutions,
      gaps,
      results,
      findings: this.findings,
    };
  }

  stopRecording(): void {
    this.finished.abort();
  }

  /** @throws Error with a diagnosis if the pods don't become ready */
  private deploy(objects: readonly KubeObject[], subject: string): Promise<Copy> {
    const { timeoutMs } = this.input;
    return this.copies.deploy(objects, { isExtra: false, timeoutMs }).catch(async (error) => {
      if (!(error instanceof NotReadyError)) throw error;
      const message = `${subject} doesn't start: ${error.message}`;
      throw new Error(await this.addDiagnosis(message, error), { cause: error });
    });
  }

  private async addDiagnosis(message: string, { placement }: Pick<Copy, "placement">) {
    const { controlSocket } = this.input;
    return `${message}\n${await explainCopy(placement, { ...this.deps, controlSocket })}`.trimEnd();
  }

  /** @throws Error if the load doesn't run, or too many of its requests fail */
  private async runOwnControl(load: OwnLoad, copy: Copy): Promise<Baseline> {
    this.progress("Running your load without a fault");
    await waitForProxies(this.learnDeps);
    const text = writeControl(load, { ...copy, config: this.input.config });
    const { runs, reasons } = await this.deps.runExperiment(
      {
        experiment: readExperiment(text, "load"),
        text,
        applyManifests: undefined,
        onAcknowledged: undefined,
      },
      this.deps.signal,
    );
    const [control] = runs;
    if (!control || control.aborted) {
      const output = control?.problems.find((problem) => problem.output)?.output ?? "";
      const reason = reasons.join("; ");
      const hint = /pull/i.test(reason)
        ? "To use another image, set load.image in a check file."
        : "";
      throw new Error(`your load doesn't work: ${reason}\n${hint || output}`.trimEnd());
    }

    const samples = listRequests(control);
    const { steadyMs, endMs } = control.observations;
    return toBaseline(
      Math.max(1, Math.round((1000 * samples.length) / (endMs - steadyMs))),
      samples,
    );
  }

  private async findStores(copy: Copy): Promise<DataStore[]> {
    const { objects, config } = this.input;
    const { stores, untested, ephemeral } = await findDataStores(
      copy,
      objects,
      config,
      this.deps.api,
    );
    this.untestedStores = untested;
    for (const { id, title } of ephemeral) {
      this.note(
        `${id} (${title}) has one server and no claim, so its data ends with its pod. The scenarios of a primary don't apply to it`,
      );
    }
    return stores;
  }

  /**
   * Runs scenarios on copies of some objects.
   * @param results gets their results, and those so far if it is interrupted
   * @param main a copy of these objects that is ready, if there is one
   */
  private async runOnCopies(
    objects: readonly KubeObject[],
    scenarios: readonly Scenario[],
    behavior: Behavior,
    { results = [], main }: { results?: ScenarioResult[]; main?: Copy } = {},
  ): Promise<ScenarioResult[]> {
    const runAll = async (lanes: Lanes, selected: readonly Scenario[]) => {
      const found = await lanes.runAll(selected).catch((error) => {
        results.push(...lanes.listFinalResults());
        throw error;
      });
      results.push(...found);
    };

    const local = withLocalVolumes(objects);
    const late = scenarios.filter(({ type }) => local && type === "primary-power-failure");
    await runAll(
      this.openLanes(objects, behavior, main),
      scenarios.filter((each) => !late.includes(each)),
    );
    if (local && late.length > 0) {
      await this.lanes?.close();
      await runAll(this.openLanes(local, behavior), late);
    }
    return results;
  }

  /** Returns the workers of each zone. */
  private listZones(): string[][] {
    const { lister } = this.recorder.view.nodes;
    const getZone = (name: string) => lister.get(name)?.metadata.labels?.[ZONE];
    return [...Map.groupBy(this.listWorkers(), getZone).values()];
  }

  private listScenarios(workloads: readonly Workload[], behavior: Behavior, hasOldVersion = false) {
    const zones = this.listZones();
    const hasLargeZones = zones.length > 1 && zones.some(({ length }) => length > 1);
    return listScenarios(workloads, behavior, { hasOldVersion, hasLargeZones });
  }

  private createWorkTracker({ workloads }: Copy, { requests }: Behavior): WorkTracker | undefined {
    const { config, objects } = this.input;
    const { processed } = config;
    if (!processed) return undefined;
    const request =
      processed.request && resolveRequest(processed.request, requests, objects, workloads);
    const listPods = () => this.recorder.view.pods.lister.list();
    return new WorkTracker(processed, request, { ...this.deps, ...this.learnDeps, listPods });
  }

  private async waitForBacklog(copy: Copy): Promise<void> {
    await this.work?.follow(this.backlog.splice(0), copy);
  }

  /**
   * Hands a copy a few jobs, and waits for them. That shows that its consumers are running.
   * @throws Error unless each is done once
   */
  private async requireWorkDone(copy: Copy, { requests, baseline }: Behavior): Promise<void> {
    const identified = requests.filter(isIdentified);
    if (!this.work || identified.length === 0) return;

    const jobs: Job[] = [];
    const onAcknowledged = (id: string) => jobs.push(id);
    const deps = { ...this.learnDeps, requests: { ...this.deps.requests, onAcknowledged } };
    await createLoad(identified, copy.placement, deps)(baseline.perSecond, WORK_CONTROL_MS);
    await this.work.requireDone(jobs, copy);
  }

  /** @param main a copy of these objects that is ready, if there is one */
  private openLanes(objects: readonly KubeObject[], behavior: Behavior, main?: Copy): Lanes {
    const pool = new CopyPool(objects, this.createPoolDeps(behavior), main);
    this.lanes = new Lanes(pool, this.createLanesDeps(behavior));
    return this.lanes;
  }

  /** Runs those of some scenarios that change the version. Both versions get the patches. */
  private async runChanges(
    patches: readonly Patch[],
    scenarios: readonly Scenario[],
    behavior: Behavior,
  ): Promise<ScenarioResult[]> {
    const { upgrade } = this.input;
    const changes = scenarios.filter(changesVersion);
    if (!upgrade || changes.length === 0) return [];

    const patched = {
      ...upgrade,
      oldObjects: applyPatches(upgrade.oldObjects, patches),
      newObjects: applyPatches(upgrade.newObjects, patches),
    };
    return runUpgrade(changes, patched, {
      ...this.deps,
      copies: this.copies,
      hookTimeoutMs: this.input.timeoutMs,
      deployOld: (objects) => this.deployOld(objects, behavior),
      createScenarioDeps: (oldBehavior) => this.createScenarioDeps(oldBehavior),
      onResult: (result) => this.printResult(result, true),
    });
  }

  /** @throws Error if the copy doesn't start or respond. It has been removed then */
  private async deployOld(objects: readonly KubeObject[], behavior: Behavior): Promise<OldCopy> {
    this.progress("Deploying the old version");
    const deps = { ...this.createPoolDeps(behavior), timeoutMs: this.input.timeoutMs };
    const pool = new CopyPool(objects, {
      ...deps,
      verify: async (copy, origin) => {
        if (this.oldBehavior) return this.createPoolDeps(this.oldBehavior).verify?.(copy, origin);
        this.oldBehavior = await learnOldBehavior(behavior, copy, this.learnDeps);
        await this.waitForBacklog(copy);
        await this.requireWorkDone(copy, this.oldBehavior);
      },
    });

    try {
      const copy = await pool.prepare(MAIN_LANE);
      this.oldImages = listRunningImages(this.copies.listPods(copy.placement));
      return { copy, behavior: this.oldBehavior ?? behavior };
    } catch (error) {
      if (!this.deps.signal.aborted) await pool.remove(MAIN_LANE);
      throw error;
    }
  }

  private createPoolDeps(behavior: Behavior): CopyPoolDeps {
    const recoveryMs = getRecoveryMs(this.input.config, behavior);
    const timeoutMs = Math.max(2 * recoveryMs, 3 * this.deploymentMs);
    return {
      copies: this.copies,
      timeoutMs,
      signal: this.deps.signal,
      recover: (copy) => this.copies.refresh(copy, timeoutMs),
      verify: async (copy, origin) => {
        if (origin === "new") await waitForProxies(this.learnDeps);
        for (const request of behavior.requests) {
          await tryRequest(request, copy.placement, this.learnDeps, {
            timeoutMs: recoveryMs,
            isExpected: true,
          });
        }
        await this.requireWorkDone(copy, behavior);
        this.requireIndependence(copy);
      },
    };
  }

  private createScenarioDeps(behavior: Behavior): ScenarioDeps {
    return {
      config: this.input.config,
      behavior,
      workers: this.listWorkers(),
      zones: this.listZones(),
      supportingNamespaces: this.supportingNamespaces,
      flushDisks: () => run(["sync"], { timeoutMs: SYNC_TIMEOUT_MS, signal: this.deps.signal }),
      startNeighbor: (node) => startNeighbor(node, this.deps),
      recorder: this.recorder,
      work: this.work,
      readLog: this.deps.requests.readLog,
      runExperiment: (input) => this.deps.runExperiment(input, this.deps.signal),
    };
  }

  private createLanesDeps(behavior: Behavior): LanesDeps {
    const scenarioDeps = this.createScenarioDeps(behavior);
    return {
      ...this.deps,
      maxLanes: this.maxLanes,
      note: this.note,
      onResult: (result, isFinal) => this.printResult(result, isFinal),
      run: (scenario, copy) => runScenario(scenario, copy, scenarioDeps),
    };
  }

  /**
   * Checks that a copy doesn't call the main copy, which would hide the failures of its own pods.
   * @throws Error if it does
   */
  private requireIndependence({ placement }: Copy): void {
    const own = [...placement.namespaces.values()];
    const others = listNamespaces(this.input.objects).filter(
      (name) => !own.includes(name) && name !== "kube-system",
    );
    const { server } =
      this.recorder
        .listConnections(0)
        .find(
          ({ client, server }) =>
            client && own.includes(client.namespace) && others.includes(server.namespace),
        ) ?? {};
    if (server) {
      throw new Error(
        `it calls ${server.namespace}/${server.name} of the main copy, by an address that can't be rewritten`,
      );
    }
  }

  private printResult(result: ScenarioResult, isFinal: boolean): void {
    const { scenario, verdict, failedRequests } = result;
    if (!isFinal) return this.progress(`${scenario.name}: will be repeated alone`);

    const failures = failedRequests > 0 && `failed requests: ${formatFailures(result)}`;
    const details = [failures, summarizeResult(result)].filter(Boolean).join("; ");
    this.progress(`${scenario.name}: ${verdict}${details && `; ${details}`}`);

    for (const cause of listFlaws(result)) {
      const id = identifyCause(cause, scenario);
      if (!this.announced.has(id)) {
        this.deps.print(`${" ".repeat(10)}${describeCause(cause, result)}.\n`);
      }
      this.announced.add(id);
    }
  }

  private get learnDeps(): LearnDeps {
    const requestTimeoutMs = durationToMs(this.input.config.limits.timeout);
    return {
      ...this.deps,
      requests: { ...this.deps.requests, onAcknowledged: (id) => this.backlog.push(id) },
      recorder: this.recorder,
      requestTimeoutMs,
      note: this.note,
      skip: (text) => this.skippedRequests.add(text),
    };
  }

  private listWorkers(): string[] {
    return this.status.nodes.filter(({ role }) => role === "worker").map(({ name }) => name);
  }

  private progress(text: string): void {
    const elapsedMs = 1000 * Math.round((this.deps.clock.monotonic() - this.startMs) / 1000);
    this.deps.print(`${formatDuration(elapsedMs).padStart(6)}  ${text}\n`);
  }

  private readonly note = (text: string): void => void this.notes.add(text);
}
