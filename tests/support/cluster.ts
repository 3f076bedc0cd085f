import { spawn, spawnSync } from "node:child_process";
import {
  chownSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { silentLogger } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import { systemClock } from "@flotilla/process";
import { Channel } from "@flotilla/rpc";
import { ControlService, type StatusReply } from "@flotilla/rpc/control";
import { NodeDisk } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import { cleanUpAtExit } from "./exit.ts";
import { fastKubectl } from "./fast-kubectl.ts";
import { keepLogs } from "./logs.ts";
import { FLOTILLA, failure, ok, type Result, type RunOptions, run } from "./run.ts";

const MAX_FOLLOW_MS = 300_000;
const DOWN_TIMEOUT_MS = 120_000;

/** These commands wait for the cluster, by default for two minutes. A busy host may need longer. */
const WAITING = ["up", "start"];
const withLongTimeout = (args: string[]): string[] =>
  WAITING.includes(args[0]!) ? [...args, "--timeout", "600"] : args;

/** A test cluster. Its state directory, name and kubeconfig are separate from the user's. */
export class TestCluster {
  readonly name: string;
  readonly uid: number | undefined;
  readonly home = mkdtempSync(join(tmpdir(), "flotilla-e2e-"));
  readonly kubeconfig = join(this.home, "kubeconfig");
  /** The namespace in which kubectl works. */
  readonly namespace: string = "default";
  readonly stateDir = join(this.home, "state");
  /** The command line with which the cluster is controlled. */
  program = FLOTILLA;
  private hasOwnDisk = false;
  private isKept = false;
  private readonly discoveryCache = new Map<string, unknown>();

  /** @param uid the user as which everything runs; by default that is the current one */
  constructor(name: string, uid?: number) {
    this.name = name;
    this.uid = uid;
    if (uid !== undefined) chownSync(this.home, uid, uid);
    cleanUpAtExit(() => this.destroyAbandoned());
  }

  /** The kubeconfig for measurements that neither RBAC nor API Priority and Fairness may affect. */
  get superAdminKubeconfig(): string {
    return clusterLayout(join(this.stateDir, this.name)).superAdminKubeconfig;
  }

  /**
   * Mounts a small tmpfs on the state directory, for tests to fill. Must be called before `up`, and
   * requires root.
   */
  async useSmallDisk(size: string): Promise<void> {
    mkdirSync(this.stateDir);
    await ok("mount", ["-t", "tmpfs", "-o", `size=${size}`, "tmpfs", this.stateDir]);
    this.hasOwnDisk = true;
  }

  /** Like `useSmallDisk`, for sizes that don't fit in memory. It needs loop devices. */
  async useSparseDisk(sizeBytes: number): Promise<void> {
    const disk = new NodeDisk(join(this.home, "host.img"), this.stateDir, silentLogger);
    await disk.create(sizeBytes);
    await disk.mount();
    this.hasOwnDisk = true;
  }

  /**
   * Puts the state directory on an overlay, as it is in a container without a volume. Must be
   * called before `up`, and requires root.
   */
  async useOverlay(): Promise<void> {
    const layers = ["lowerdir", "upperdir", "workdir"].map((name) => {
      const directory = join(this.home, name);
      mkdirSync(directory);
      if (this.uid !== undefined) chownSync(directory, this.uid, this.uid);
      return `${name}=${directory}`;
    });
    mkdirSync(this.stateDir);
    await ok("mount", ["-t", "overlay", "-o", layers.join(","), "overlay", this.stateDir]);
    this.hasOwnDisk = true;
  }

  /**
   * Gives the running cluster four times the default CPU weight. Otherwise all of its processes
   * together weigh as much as one browser of another test, which has its own session and so ignores
   * niceness (see autogroups in sched(7)). Does nothing without a CPU cgroup.
   */
  prioritize(): void {
    const { cgroup } = clusterLayout(join(this.stateDir, this.name));
    const weights = {
      [`/sys/fs/cgroup/cpu/${cgroup}/cpu.shares`]: "4096",
      [`/sys/fs/cgroup/${cgroup}/cpu.weight`]: "400",
    };
    for (const [file, weight] of Object.entries(weights)) {
      if (existsSync(file)) writeFileSync(file, weight);
    }
  }

  /** Returns the program and the arguments that run `flotilla` as this cluster's user. */
  command(args: string[]): [string, string[]] {
    // The Node on the PATH may be too old. It would only start ours, which takes as long as the
    // command itself.
    const command = this.program === FLOTILLA ? [process.execPath, FLOTILLA] : [this.program];
    const user =
      this.uid === undefined
        ? []
        : ["setpriv", `--reuid=${this.uid}`, `--regid=${this.uid}`, "--clear-groups"];
    const [program, ...first] = [...user, ...command];
    return [program!, [...first, ...args]];
  }

  /** Environment variables with which flotilla and kubectl use this cluster. */
  get environment(): Record<string, string> {
    const clusterEnv = {
      FLOTILLA_HOME: this.stateDir,
      KUBECONFIG: this.kubeconfig,
      HOME: this.home,
    };
    if (this.uid === undefined) return clusterEnv;

    // After `su`, PATH has directories that the user can't read. After a login, it lacks sbin.
    const path = (process.env["PATH"] ?? "").split(":").filter((dir) => !dir.endsWith("/sbin"));
    return { ...clusterEnv, PATH: ["/root/bin", ...path].join(":") };
  }

  /** The environment of a kubectl that a test starts. */
  private get forKubectl(): Record<string, string> {
    return { ...this.environment, ...FAST_STARTUP_ENV };
  }

  flotilla(args: string[], options: RunOptions = {}): Promise<string> {
    return ok(...this.command([...withLongTimeout(args), "--name", this.name]), {
      ...options,
      env: { ...this.environment, ...options.env },
    });
  }

  tryFlotilla(args: string[], options: RunOptions = {}): Promise<Result> {
    return run(...this.command([...withLongTimeout(args), "--name", this.name]), {
      ...options,
      env: { ...this.environment, ...options.env },
    });
  }

  /** Runs `flotilla etcdctl`, which passes all of its arguments on. */
  etcdctl(args: string[], options: RunOptions = {}): Promise<Result> {
    return run(...this.command(["etcdctl", ...args]), { ...options, env: this.environment });
  }

  kubectl(...args: string[]): Promise<string> {
    return ok(kubectl(), args, { env: this.forKubectl });
  }

  tryKubectl(args: string[], options: RunOptions = {}): Promise<Result> {
    return run(kubectl(), args, { ...options, env: { ...this.forKubectl, ...options.env } });
  }

  /**
   * Like `kubectl`, for setup and assertions. It takes a hundredth of the CPU time; see
   * `fastKubectl`.
   */
  async fastKubectl(...args: string[]): Promise<string> {
    const result = await this.tryFastKubectl(args);
    if (result.code !== 0) throw failure("kubectl", args, result);
    return result.stdout;
  }

  tryFastKubectl(args: string[], stdin?: string): Promise<Result> {
    return fastKubectl(args, this.kubeconfig, this.discoveryCache, stdin);
  }

  /** Runs a command in a pod with our own kubectl, for tests of the pod rather than of kubectl. */
  exec(pod: string, ...command: string[]): Promise<Result> {
    return this.tryFastKubectl(["exec", pod, "--", ...command]);
  }

  async json<T = any>(...args: string[]): Promise<T> {
    return JSON.parse(await this.fastKubectl(...args, "-o", "json")) as T;
  }

  /**
   * Waits until a field of an object has a value, or any value if none is given.
   * @param field such as ".status.phase"
   */
  becomes(object: string, field: string, value?: string | number): Promise<string> {
    const expected = value === undefined ? "" : `=${value}`;
    return this.fastKubectl("wait", object, `--for=jsonpath={${field}}${expected}`, "--timeout=5m");
  }

  async apply(manifest: string): Promise<string> {
    const args = ["apply", "-f", "-"];
    const result = await this.tryFastKubectl(args, manifest);
    if (result.code !== 0) throw failure("kubectl", args, result);
    return result.stdout;
  }

  /**
   * Returns a view of the cluster with its own kubeconfig and namespace, so that test groups can
   * run concurrently. Call `createNamespace` before using it.
   */
  within(namespace: string): TestCluster {
    const kubeconfig = { value: join(this.home, `kubeconfig-${namespace}`) };
    return Object.create(this, { kubeconfig, namespace: { value: namespace } }) as TestCluster;
  }

  /**
   * Returns another cluster in the same state directory, with a kubeconfig of its own. Remove it
   * with `down`, before `destroy`.
   */
  sibling(name: string): TestCluster {
    const kubeconfig = { value: join(this.home, `kubeconfig-of-${name}`) };
    return Object.create(this, {
      name: { value: name },
      kubeconfig,
      discoveryCache: { value: new Map() },
    }) as TestCluster;
  }

  async createNamespace(): Promise<void> {
    copyFileSync(join(this.home, "kubeconfig"), this.kubeconfig);
    if (this.uid !== undefined) chownSync(this.kubeconfig, this.uid, this.uid);
    await this.fastKubectl("create", "namespace", this.namespace);
    await this.fastKubectl("config", "set-context", "--current", `--namespace=${this.namespace}`);
    // Without it no pod can be created.
    await this.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
  }

  /**
   * Runs a streaming kubectl command until it has printed the expected output, and returns that
   * output.
   * @param onStart called after the first output
   */
  async follow(
    args: string[],
    isComplete: (printed: string) => boolean,
    onStart: () => unknown = () => {},
  ): Promise<string> {
    const child = spawn(kubectl(), args, {
      env: { ...process.env, ...this.forKubectl },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const timedOut = setTimeout(() => child.kill(), MAX_FOLLOW_MS);
    let printed = "";
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text) => (errors += text));
    try {
      for await (const text of child.stdout.setEncoding("utf8")) {
        if (printed === "") await onStart();
        printed += text;
        if (isComplete(printed)) return printed;
      }
    } finally {
      clearTimeout(timedOut);
      child.kill();
    }
    throw new Error(`kubectl ${args.join(" ")} only printed:\n${printed}${errors}`);
  }

  /** Runs `use` while `kubectl port-forward` is active on a free local port. */
  async portForward<T>(
    target: string,
    port: number,
    use: (local: number) => Promise<T>,
  ): Promise<T> {
    const child = spawn(kubectl(), ["port-forward", target, `:${port}`], {
      env: { ...process.env, ...this.forKubectl },
      stdio: ["ignore", "pipe", "pipe"],
    });
    try {
      const local = await new Promise<number>((resolve, reject) => {
        let text = "";
        child.stdout.on("data", (chunk) => {
          const match = /127\.0\.0\.1:(\d+)/.exec((text += chunk));
          if (match) resolve(Number(match[1]));
        });
        child.stderr.on("data", (chunk) => (text += chunk));
        child.on("exit", (code) =>
          reject(new Error(`kubectl port-forward ended with ${code}: ${text}`)),
        );
      });
      return await use(local);
    } finally {
      child.kill();
    }
  }

  /**
   * Returns what `flotilla status` shows. It calls flotillad directly, which takes much less CPU
   * time than the CLI.
   */
  status(): Promise<StatusReply> {
    return this.withControl((control) => control.call(ControlService.status, {}));
  }

  /** Runs `use` with a connection to flotillad. */
  async withControl<T>(use: (control: Channel) => Promise<T>): Promise<T> {
    const channel = new Channel(`unix://${join(this.stateDir, this.name, "run/control.sock")}`, {
      clock: systemClock,
    });
    try {
      return await use(channel);
    } finally {
      channel.close();
    }
  }

  /** Returns the leader of a component such as "etcd". Waits if an election is in progress. */
  waitForLeader(component: string) {
    return eventually(`${component} has a leader`, async () =>
      (await this.status()).components.find(
        ({ name, leader }) => leader && name.startsWith(`${component}-`),
      ),
    );
  }

  /** Saves the logs, in case a test has failed. `destroy` does it too. */
  keepLogs(): Promise<void> {
    return keepLogs((program, args) => run(program, args, { env: this.environment }));
  }

  /**
   * Deletes the cluster, even if `flotilla down` fails, so that a failed test leaves nothing
   * behind.
   */
  async destroy(): Promise<void> {
    await this.keepLogs();
    await this.tryFlotilla(["down"]);
    if (this.hasOwnDisk) await ok("umount", ["--lazy", this.stateDir]);
    rmSync(this.home, { recursive: true, force: true });
  }

  /** Lets the cluster outlive this process, and prints how to reach it. */
  keep(): void {
    this.isKept = true;
    console.log(`The cluster is still there: FLOTILLA_HOME=${this.stateDir} --name ${this.name}`);
  }

  /**
   * Deletes this cluster and its siblings, unless `destroy` has run. `home` stays if that
   * fails, or if an interrupted test has mounted something there.
   */
  private destroyAbandoned(): void {
    if (this.isKept || !existsSync(this.stateDir)) return;

    let isDown = true;
    for (const name of readdirSync(this.stateDir)) {
      if (!existsSync(join(this.stateDir, name, "run"))) continue;
      const { status } = spawnSync(...this.command(["down", "--name", name]), {
        env: { ...process.env, ...this.environment },
        stdio: ["ignore", "inherit", "inherit"],
        timeout: DOWN_TIMEOUT_MS,
      });
      isDown &&= status === 0;
    }
    if (this.hasOwnDisk) spawnSync("umount", ["--lazy", this.stateDir], { stdio: "inherit" });

    const hasMounts =
      process.platform === "linux" &&
      readFileSync("/proc/mounts", "utf8").includes(basename(this.home));
    if (isDown && !hasMounts) rmSync(this.home, { recursive: true, force: true });
  }
}
