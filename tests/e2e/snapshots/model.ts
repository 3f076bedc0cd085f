// A model-based test of the commands that change a cluster. It runs them in a random order on a real
// cluster, and kills the CLI or flotillad during some. The model is the set of canaries that the
// user expects. After each command, every one of them must exist or be in the snapshot that the
// printed command restores, unless the command had --discard.
//
// `flotilla upgrade` needs upstream's binaries, so the suite `upstream` covers it.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type Random, randomInt, randomItem, seededRandom } from "@flotilla/base";
import { commandLine, readStat, signal } from "@flotilla/process/proc.ts";
import { ControlService } from "@flotilla/rpc/control";
import { allPids } from "@flotilla/supervisor";
import { TestCluster } from "../../support/cluster.ts";
import { addBusybox } from "../../support/single-node.ts";
import { Canaries, type Canary, NAMESPACE } from "./canaries.ts";

const MAX_WORKERS = 2;
const TIMEOUT = "--timeout=600";
/** A kill follows one of the first lines that a command prints, after a short delay. */
const MAX_LINES_BEFORE_KILL = 6;
const MAX_KILL_DELAY_MS = 400;

const VICTIMS = ["the CLI", "flotillad", "flotillad and the watchdog"] as const;
type Victim = (typeof VICTIMS)[number];

/** What a command can depend on. */
interface State {
  workers: number;
  /** Those that the user has saved. */
  snapshots: string[];
  /** The undo snapshots that commands have printed and that still exist, the oldest first. */
  undos: string[];
  experiment: string;
  random: Random;
}

interface Command {
  args: string[];
  /** The snapshot whose canaries the cluster must have afterward, if the command succeeds. */
  restores?: string;
  /** How the command ends if it isn't killed. By default, it exits with 0. */
  ending?: { code: number; output: RegExp };
}

function restore(snapshot: string, ...flags: string[]): Command {
  return { args: ["snapshot", "restore", snapshot, TIMEOUT, ...flags], restores: snapshot };
}

function resize(workers: number, ...flags: string[]): Command {
  return { args: ["up", `--workers=${workers}`, TIMEOUT, ...flags] };
}

/** Each returns undefined if it isn't possible in this state. */
const COMMANDS = {
  "add a worker": ({ workers }) => (workers < MAX_WORKERS ? resize(workers + 1) : undefined),
  "remove the workers": ({ workers }) => (workers > 0 ? resize(0) : undefined),
  "discard a worker": ({ workers }) => (workers > 0 ? resize(workers - 1, "--discard") : undefined),
  "change a flag": ({ random }) => ({
    args: ["up", `--kubelet-flag=max-pods=${50 + randomInt(random, 50)}`, TIMEOUT],
  }),
  "kill a node": ({ workers }) => ({ args: ["kill", workers > 0 ? `worker${workers}` : "cp1"] }),
  stop: () => ({ args: ["stop"] }),
  save: ({ snapshots }) => ({ args: ["snapshot", "save", `saved-${snapshots.length}`] }),
  restore: ({ snapshots, random }) => restore(randomItem(random, snapshots)),
  "restore in place": ({ snapshots }) => restore(snapshots.at(-1) ?? "", "--in-place"),
  "restore a namespace": ({ snapshots }) => ({
    args: restore(snapshots.at(-1) ?? "", `--namespace=${NAMESPACE}`).args,
  }),
  "restore and discard": ({ snapshots }) =>
    restore(snapshots.at(-1) ?? "", "--in-place", "--discard"),
  "run an experiment twice": ({ experiment, snapshots }) => ({
    args: ["chaos", "run", experiment, "--runs=2"],
    restores: snapshots.at(-1),
    ending: { code: 2, output: /^INCONCLUSIVE: no fault was injected$/m },
  }),
  undo: ({ undos }) => (undos.length > 0 ? restore(undos.at(-1) ?? "") : undefined),
} satisfies Record<string, (state: State) => Command | undefined>;

export type CommandName = keyof typeof COMMANDS;
export const COMMAND_NAMES = Object.keys(COMMANDS) as CommandName[];

/** A restore of a namespace can't bring back the nodes of its pods. */
const EXPECTED_REFUSAL = /can't be restored: .*The cluster is unchanged/;

export interface ModelOptions {
  seed: number;
  /** They run in a random order. One that isn't possible yet waits for a later turn. */
  commands: readonly CommandName[];
  /** The fraction of the commands during which a process is killed. */
  killRate: number;
}

/** Runs the commands on a new cluster. It prints the seed and each step as diagnostics. */
export async function checkModel(t: TestContext, options: ModelOptions): Promise<void> {
  const cluster = new TestCluster("model");
  t.after(() => cluster.destroy());
  t.diagnostic(`seed ${options.seed}`);
  const random = seededRandom(options.seed);

  await cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=1"]);
  await cluster.fastKubectl("create", "namespace", "other");
  const model = new Model(cluster, new Canaries(cluster, await addBusybox(cluster)), random);
  await model.run({ args: ["snapshot", "save", "first"] }, undefined);

  const remaining = [...options.commands];
  while (remaining.length > 0) {
    const state = await model.readState();
    const possible = remaining.filter((name) => COMMANDS[name](state));
    if (possible.length === 0) {
      remaining.push(state.workers === 0 ? "add a worker" : "remove the workers");
      continue;
    }

    const name = randomItem(random, possible);
    remaining.splice(remaining.indexOf(name), 1);
    const victim = random.next() < options.killRate ? randomItem(random, VICTIMS) : undefined;
    t.diagnostic(await model.run(COMMANDS[name](state) ?? assert.fail(), victim));
  }
}

class Model {
  private readonly cluster: TestCluster;
  private readonly canaries: Canaries;
  private readonly random: Random;
  /** The canaries that the cluster had after the previous command. */
  private expected = new Set<Canary>();

  constructor(cluster: TestCluster, canaries: Canaries, random: Random) {
    this.cluster = cluster;
    this.canaries = canaries;
    this.random = random;
  }

  async readState(): Promise<State> {
    const { snapshots, undos } = await this.listSnapshots();
    const experiment = join(this.cluster.home, "experiment.yaml");
    const faults = {
      entry: "wait",
      templates: [{ name: "wait", templateType: "Suspend", deadline: "1s" }],
    };
    writeFileSync(
      experiment,
      JSON.stringify({
        apiVersion: "flotilla.dev/v1alpha1",
        kind: "Experiment",
        metadata: { name: "wait" },
        spec: { snapshot: snapshots.at(-1), faults },
      }),
    );

    const workers = (await this.canaries.listNodes()).length - 1;
    return { workers, snapshots, undos, experiment, random: this.random };
  }

  /** Runs a command and checks the model. Resolves to a line that describes what has happened. */
  async run({ args, restores, ending }: Command, victim: Victim | undefined): Promise<string> {
    const { cluster, canaries } = this;
    const before = [...this.expected, ...(await canaries.write())];
    const oldUndos = (await this.listSnapshots()).undos;
    const restored = restores === undefined ? undefined : canaries.findInSnapshot(restores);

    const { code, output, wasKilled } = await this.spawn(args, victim);
    // Nothing has resumed the command yet, and its --discard doesn't cover what is written now.
    const isUnattended = wasKilled && victim === "flotillad and the watchdog";
    const late = isUnattended ? await canaries.tryWriteObject() : [];
    await cluster.flotilla(["start"]);

    const step = `${args.join(" ")}${wasKilled ? `, killing ${victim}` : ""}`;
    const context = `after: ${step}\n${output}`;
    const hasSucceeded = ending ? code === ending.code && ending.output.test(output) : code === 0;
    if (!wasKilled && !EXPECTED_REFUSAL.test(output)) {
      assert.ok(hasSucceeded, `exit code ${code} ${context}`);
    }

    const found = await canaries.find();
    if (restored && hasSucceeded) {
      assert.deepEqual(
        [...found].filter((each) => !late.includes(each)).sort(),
        [...restored].sort(),
        context,
      );
    }

    // If a process was killed, the user finds the name with `flotilla snapshot ls`.
    const newUndos = (await this.listSnapshots()).undos.filter((name) => !oldUndos.includes(name));
    const known = newUndos.filter(
      (name) => wasKilled || output.includes(`snapshot restore ${name}`),
    );
    // A fallback to a reboot saves what was written after the attempt in place.
    const maxUndos = output.includes("Rebooting the nodes") ? 2 : 1;
    if (!wasKilled) assert.ok(newUndos.length <= maxUndos, `saved ${newUndos} ${context}`);

    const saved = new Set(known.flatMap((name) => [...canaries.findInSnapshot(name)]));
    const precious = args.includes("--discard") ? late : [...before, ...late];
    const missing = precious.filter((canary) => !found.has(canary));
    assert.deepEqual(
      missing.filter((canary) => !saved.has(canary)),
      [],
      `canaries are lost ${context}`,
    );

    // A node's pods still write after the undo snapshot, until the drain has ended them.
    const [, drainedNode] = /loses its volume on (\S+)\./.exec(output) ?? [];
    if (drainedNode && known[0]) assert.ok(canaries.hasLastWrite(known[0], drainedNode), context);

    this.expected = found;
    return `${step}: ${found.size} canaries exist, and ${missing.length} are in an undo snapshot`;
  }

  private async spawn(args: string[], victim: Victim | undefined) {
    const { cluster, random } = this;
    const killAtLine = 1 + randomInt(random, MAX_LINES_BEFORE_KILL);
    const delayMs = randomInt(random, MAX_KILL_DELAY_MS);

    // In a process group of its own, so that a kill also reaches the command's child processes.
    const child = spawn(...cluster.command([...args, "--name", cluster.name]), {
      env: { ...process.env, ...cluster.environment },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    const closed = once(child, "close");
    const lines: string[] = [];
    const reached = Promise.withResolvers<void>();
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on("line", (line) => {
        if (lines.push(line) === killAtLine) reached.resolve();
      });
    }

    await Promise.race([closed, reached.promise.then(() => sleep(delayMs))]);
    const wasKilled = victim !== undefined && child.exitCode === null;
    if (wasKilled) this.kill(victim, child.pid ?? assert.fail());

    const [code] = await closed;
    return { code, output: lines.join("\n"), wasKilled };
  }

  private kill(victim: Victim, cliPid: number): void {
    if (victim === "the CLI") return void process.kill(-cliPid, "SIGKILL");

    const programs = victim === "flotillad" ? ["flotillad"] : ["watchdog", "flotillad"];
    const stateDir = join(this.cluster.stateDir, this.cluster.name);
    const victims = allPids().filter((pid) => {
      const [, ...args] = commandLine(pid).split("\0");
      const script = args.find((arg) => arg.endsWith(".mjs")) ?? "";
      const isOurs = args.some((arg) => arg.includes(stateDir));
      return isOurs && programs.some((program) => script.endsWith(`/${program}.mjs`));
    });
    // Each of the two would restart the other.
    for (const name of ["SIGSTOP", "SIGKILL"] as const) {
      for (const pid of victims) signal(readStat(pid), name);
    }
  }

  private async listSnapshots(): Promise<{ snapshots: string[]; undos: string[] }> {
    const { snapshots: all } = await this.cluster.withControl((control) =>
      control.call(ControlService.listSnapshots, {}),
    );
    return {
      snapshots: all.filter(({ undoes }) => !undoes).map(({ name }) => name),
      undos: all.filter(({ undoes }) => undoes).map(({ name }) => name),
    };
  }
}
