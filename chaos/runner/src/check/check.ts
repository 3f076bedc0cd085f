import { type KubeObject, Namespaces } from "@flotilla/api";
import { errorMessage, formatDuration, rfc3339, sleep } from "@flotilla/base";
import { PAUSE_IMAGE } from "@flotilla/cri/pause.ts";
import type { BaseDeps } from "@flotilla/process";
import type { StatusReply } from "@flotilla/rpc/control";
import type { ClusterConnection } from "../app.ts";
import { durationToMs } from "../kinds/duration.ts";
import { findRolloutProblem } from "../operations/rollout.ts";
import { formatCount } from "../report/count.ts";
import { CHECK_LABEL, Copies, type Copy, NotReadyError } from "./copies/copies.ts";
import { explainCopy } from "./copies/explain.ts";
import { findCopyProblem } from "./copies/hazards.ts";
import { listNamespaces } from "./copies/relocate.ts";
import type { CheckConfig } from "./input/config.ts";
import { type Behavior, describeRequest } from "./model/application.ts";
import { type Scenario, touchesNodes } from "./model/scenario.ts";
import { Recorder } from "./observe/recorder.ts";
import { getRecoveryMs, POWER_FAILURE_MS } from "./plan/experiment.ts";
import { type LearnDeps, learnBehavior, listForeignServers, tryRequest } from "./plan/learn.ts";
import { listScenarios, selectScenarios } from "./plan/scenarios.ts";
import { type Fact, formatFailures, type Report, summarizeResult } from "./report/report.ts";
import { formatFacts } from "./report/text.ts";
import { Lanes, type LanesDeps } from "./run/lanes.ts";
import { proveFixes } from "./run/prove.ts";
import {
  decideVerdict,
  describeCause,
  type Finding,
  identifyCause,
  listFindings,
  listFlaws,
  type ScenarioResult,
} from "./run/result.ts";
import { runScenario, type ScenarioDeps } from "./run/run-scenario.ts";

/** Of all copies together. */
const MAX_PODS = 30;
const SEPARATION_INTERVAL_MS = 1000;
/** A connection is only known to be a pod's once the API has that pod's address. */
const SEPARATION_WINDOW_MS = 10_000;

export interface CheckInput {
  /** The application's name, a DNS label. */
  name: string;
  /** A DNS label that is unique to this check. */
  id: string;
  /** With their namespaces. */
  objects: readonly KubeObject[];
  config: CheckConfig;
  /** Names or types. Without any, all run. */
  scenarios: readonly string[];
  maxLanes: number;
  provesFixes: boolean;
  /** For the application's first start, which may have to pull images. */
  timeoutMs: number;
  /** Whether the cluster is deleted afterward, so that nothing has to be cleaned up. */
  isTemporary: boolean;
  controlSocket: string;
}

export interface CheckDeps extends BaseDeps, ClusterConnection {
  runExperiment: (
    ...args: [...Parameters<ScenarioDeps["runExperiment"]>, AbortSignal]
  ) => ReturnType<ScenarioDeps["runExperiment"]>;
  /** Shows progress. */
  print: (text: string) => void;
  signal: AbortSignal;
}

/**
 * Deploys an application, runs its scenarios, and proves the fixes. It removes everything that it
 * has created. An interruption after the plan yields a report of what was done.
 * @throws Error if the application doesn't start or respond, or if a copy calls the original
 */
export async function runCheck(input: CheckInput, deps: CheckDeps): Promise<Report> {
  const breach = new AbortController();
  const signal = AbortSignal.any([deps.signal, breach.signal]);
  const check = new Check(input, { ...deps, signal }, await deps.control.status());

  try {
    await check.startRecording();
    if (!input.isTemporary) void check.watchSeparation(breach);
    const { copy, behavior } = await check.deployAndLearn();
    const scenarios = check.plan(copy, behavior);

    try {
      await check.runScenarios(scenarios, copy, behavior);
      if (input.provesFixes) await check.proveFixes(scenarios, behavior);
    } catch (error) {
      if (!deps.signal.aborted) throw error;
    }
    breach.signal.throwIfAborted();
    return check.buildReport();
  } catch (error) {
    throw breach.signal.reason ?? error;
  } finally {
    await check.cleanUp();
  }
}

/** The steps of `runCheck`, in order, and what they have found so far. */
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
  private maxLanes = 1;
  private hasAddedImage = false;
  /** The lanes whose main copy exists. */
  private lanes: Lanes | undefined;
  private results: ScenarioResult[] = [];
  private findings: Finding[] = [];

  constructor(input: CheckInput, deps: CheckDeps, status: StatusReply) {
    this.input = input;
    this.deps = deps;
    this.status = status;
    this.startMs = deps.clock.monotonic();
    this.recorder = new Recorder(deps);
    this.copies = new Copies(input, {
      ...deps,
      discoverKinds: deps.requests.discoverKinds,
      listPods: () => this.recorder.view.pods.lister.list(),
      note: this.note,
    });
  }

  async startRecording(): Promise<void> {
    const { api, print } = this.deps;
    const { items } = await api.list(Namespaces, { labelSelector: CHECK_LABEL });
    const left = items.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : metadata.name));
    if (left.length > 0)
      print(
        `Warning: an earlier check has left ${left.join(", ")}. Remove that with: kubectl delete namespace -l ${CHECK_LABEL}\n`,
      );

    const nodes = this.listNodes().map(({ name }) => name);
    await this.recorder.start(nodes, this.finished.signal);
  }

  /** Aborts as soon as a copy calls the original, whose data the load could change. */
  async watchSeparation(breach: AbortController): Promise<void> {
    const { clock } = this.deps;
    const { signal } = this.finished;
    const isCopy = (namespace: string) => namespace.startsWith(this.input.id);

    for (; !signal.aborted; await sleep(clock, SEPARATION_INTERVAL_MS, signal)) {
      const error = this.findBreach(isCopy, clock.monotonic() - SEPARATION_WINDOW_MS);
      if (error) return breach.abort(error);
    }
  }

  async deployAndLearn(): Promise<{ copy: Copy; behavior: Behavior }> {
    const { objects, config, timeoutMs, controlSocket } = this.input;
    const diagnose = async (message: string, { placement }: Pick<Copy, "placement">) =>
      `${message}\n${await explainCopy(placement, { ...this.deps, controlSocket })}`.trimEnd();

    this.progress(`Deploying a copy of ${formatCount(objects.length, "object")}`);
    const copy = await this.copies
      .deploy(objects, { isExtra: false, timeoutMs })
      .catch(async (error) => {
        if (!(error instanceof NotReadyError)) throw error;
        const message = `the application doesn't start: ${error.message}`;
        throw new Error(await diagnose(message, error), { cause: error });
      });
    this.requireSeparation(copy);

    const behavior = await learnBehavior(config.requests, objects, copy, this.learnDeps).catch(
      async (error) => {
        if (this.deps.signal.aborted) throw error;
        throw new Error(await diagnose(errorMessage(error), copy), { cause: error });
      },
    );
    this.requireSeparation(copy);

    const foreign = listForeignServers(copy, this.recorder).map(({ namespace }) => namespace);
    for (const namespace of foreign)
      this.note(`The application calls pods in the namespace ${namespace}, which aren't checked`);
    return { copy, behavior };
  }

  /** Chooses the scenarios, and prints the plan. */
  plan({ workloads }: Copy, behavior: Behavior): Scenario[] {
    const { config, objects } = this.input;
    const scenarios = selectScenarios(listScenarios(workloads, behavior), this.input.scenarios);

    const pods = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
    const problem = findCopyProblem(objects);
    this.maxLanes = problem
      ? 1
      : Math.max(1, Math.min(this.input.maxLanes, Math.floor(MAX_PODS / pods)));

    for (const { id, object } of workloads) {
      const reason = findRolloutProblem(object);
      if (reason) this.note(`Rollouts of ${id} aren't checked, because ${reason}`);
    }
    if (scenarios.some(({ type }) => type === "power-failure"))
      this.note(
        `The power failure ends after ${POWER_FAILURE_MS / 1000} s. Kubernetes would replace the node's pods five minutes later, which is not measured`,
      );

    const pace = this.maxLanes > 1 ? `up to ${this.maxLanes} at a time` : "one at a time";
    this.facts = [
      [
        "Workloads",
        workloads.map(({ id, replicas }) => `${id} (${formatCount(replicas, "pod")})`).join(", "),
      ],
      [
        "Requests",
        `${behavior.requests.map(describeRequest).join(", ")}; ${config.perSecond} per second`,
      ],
      [
        "Calls",
        behavior.calls.map(({ from, to }) => `${from} -> ${to}`).join(", ") || "none were seen",
      ],
      ["Scenarios", `${scenarios.length}, ${pace}${problem ? `, because ${problem}` : ""}`],
    ];

    const notes = [...this.notes].map((note): Fact => ["Note", `${note}.`]);
    this.progress("Plan");
    this.deps.print(formatFacts([...this.facts, ...notes], " ".repeat(10)));
    return scenarios;
  }

  async runScenarios(
    scenarios: readonly Scenario[],
    copy: Copy,
    behavior: Behavior,
  ): Promise<void> {
    if (scenarios.some(({ type }) => type === "broken-rollout"))
      this.hasAddedImage = await this.deps.control.ensurePauseImage();

    const lanes = new Lanes(this.input.objects, copy, this.createLanesDeps(behavior));
    this.lanes = lanes;
    try {
      this.results = await lanes.runAll(scenarios);
    } catch (error) {
      this.results = lanes.listFinalResults();
      throw error;
    } finally {
      this.findings = listFindings(this.results);
    }
  }

  proveFixes(scenarios: readonly Scenario[], behavior: Behavior): Promise<void> {
    return proveFixes(this.findings, scenarios, this.input.objects, {
      onRound: (findings) =>
        this.progress(`Repeating with patches for ${findings.map(({ id }) => id).join(", ")}`),
      rerun: async (objects, selected) => {
        await this.lanes?.close();
        this.lanes = new Lanes(objects, undefined, this.createLanesDeps(behavior));
        return this.lanes.runAll(selected);
      },
    });
  }

  buildReport(): Report {
    const { clock, signal } = this.deps;
    const { distribution, config } = this.status;
    const flags = (config?.flags ?? []).flatMap(({ component, name }) =>
      name === "proxy-mode" ? [] : `${component} --${name}`,
    );
    const timing = `upstream's timing${flags.length > 0 ? `, unless these flags change it: ${flags.join(", ")}` : ""}`;

    return {
      name: this.input.name,
      date: rfc3339(clock.now()),
      verdict: signal.aborted ? "aborted" : decideVerdict(this.results),
      plan: this.facts,
      conditions: [
        [
          "Cluster",
          `${distribution}, ${formatCount(this.listWorkers().length, "worker")}, nftables mode, ${timing}`,
        ],
      ],
      notes: [...this.notes],
      results: this.results,
      findings: this.findings,
    };
  }

  async cleanUp(): Promise<void> {
    const { control, print } = this.deps;
    this.finished.abort();
    if (this.input.isTemporary) return;

    try {
      const left = await this.copies.removeAll();
      if (left.length > 0) print(`Warning: these are still being deleted: ${left.join(", ")}\n`);
      if (this.hasAddedImage) await control.removeImage(PAUSE_IMAGE);
    } catch (error) {
      print(
        `Warning: could not clean up (${errorMessage(error)}). Run: kubectl delete namespace -l ${CHECK_LABEL}\n`,
      );
    }
  }

  private createLanesDeps(behavior: Behavior): LanesDeps {
    const { config } = this.input;
    const { signal } = this.deps;
    const workers = this.listWorkers();
    const recoveryMs = getRecoveryMs(config, behavior);
    const scenarioDeps: ScenarioDeps = {
      config,
      behavior,
      workers,
      recorder: this.recorder,
      runExperiment: (experiment, text) => this.deps.runExperiment(experiment, text, signal),
      note: this.note,
    };

    return {
      ...this.deps,
      copies: this.copies,
      maxLanes: this.maxLanes,
      timeoutMs: 2 * recoveryMs,
      note: this.note,
      onResult: (result, isFinal) => this.printResult(result, isFinal),

      verify: async (copy) => {
        for (const request of behavior.requests) {
          const result = await tryRequest(request, copy.placement, this.learnDeps, recoveryMs);
          if (typeof result === "string") throw new Error(result);
        }
        this.requireSeparation(copy);
      },

      async run(scenario, copy) {
        if (!touchesNodes(scenario) || workers.length > 1)
          return runScenario(scenario, copy, scenarioDeps);
        const remark = "it needs a cluster with two workers";
        return {
          scenario,
          verdict: "inconclusive",
          remark,
          requests: 0,
          failedRequests: 0,
          causes: [],
        };
      },
    };
  }

  /** @throws Error if a renamed copy calls the original, or another copy that has its name */
  private requireSeparation({ placement }: Copy): void {
    const own = [...placement.namespaces.values()];
    const error = this.findBreach((namespace) => own.includes(namespace), 0);
    if (error) throw error;
  }

  private findBreach(isCopy: (namespace: string) => boolean, sinceMs: number): Error | undefined {
    const originals = listNamespaces(this.input.objects).filter(
      (namespace) => !isCopy(namespace) && namespace !== "kube-system",
    );
    const { server } =
      this.recorder
        .listConnections(sinceMs)
        .find(
          ({ client, server }) =>
            client && isCopy(client.namespace) && originals.includes(server.namespace),
        ) ?? {};
    if (!server) return undefined;

    // A temporary cluster has the namespace default already, so the copy is renamed there too.
    const mayKeepName = !this.input.isTemporary && server.namespace !== "default";
    return new Error(
      `a copy has connected to ${server.namespace}/${server.name}, by an address that can't be rewritten. Put its Service's name into the manifests${mayKeepName ? ", or add --temporary" : ""}`,
    );
  }

  private printResult(result: ScenarioResult, isFinal: boolean): void {
    const { scenario, verdict, failedRequests } = result;
    if (!isFinal) return this.progress(`${scenario.name}: will be repeated alone`);

    const failures = failedRequests > 0 && `failed requests: ${formatFailures(result)}`;
    const details = [failures, summarizeResult(result)].filter(Boolean).join("; ");
    this.progress(`${scenario.name}: ${verdict}${details && `; ${details}`}`);

    for (const cause of listFlaws(result)) {
      const id = identifyCause(cause, scenario);
      if (!this.announced.has(id))
        this.deps.print(`${" ".repeat(10)}${describeCause(cause, result)}.\n`);
      this.announced.add(id);
    }
  }

  private get learnDeps(): LearnDeps {
    const requestTimeoutMs = durationToMs(this.input.config.limits.timeout);
    return { ...this.deps, recorder: this.recorder, requestTimeoutMs, note: this.note };
  }

  private listNodes() {
    return this.status.nodes.filter(
      ({ state, runtime }) => state === "running" && runtime !== "hollow",
    );
  }

  private listWorkers(): string[] {
    return this.listNodes().flatMap(({ name, role }) => (role === "worker" ? name : []));
  }

  private progress(text: string): void {
    const elapsedMs = 1000 * Math.round((this.deps.clock.monotonic() - this.startMs) / 1000);
    this.deps.print(`${formatDuration(elapsedMs).padStart(6)}  ${text}\n`);
  }

  private readonly note = (text: string): void => void this.notes.add(text);
}
