import { silentLogger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  type ActiveLab,
  type Control,
  createControlClient,
  type FoundLab,
  inOrder,
  type LabEnvironment,
  type LabEnvironmentDeps,
  type ObserverReport,
  observeLab,
  readLabDir,
  type Scripts,
  type Signer,
} from "@flotilla/exercise-runner/labs/core";
import type { Language } from "@flotilla/exercises/labs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { KUBECONFIG } from "@flotilla/shell";
import { connectControl } from "../dashboard/control/connect.ts";
import { getFromOutside } from "../dashboard/control/service-url.ts";
import { getNamespace, kubeconfigFor } from "../terminal/kubeconfig.ts";
import type { Classroom } from "./classroom.ts";
import { labScripts } from "./scripts.ts";
import { createSigner } from "./signing-key.ts";
import type { BrowserArchive } from "./storage.ts";

/** The lab environment of a cluster in a browser tab. */
export class BrowserLabEnvironment implements LabEnvironment {
  readonly deps: LabEnvironmentDeps;
  readonly language: Language;
  readonly cluster = "flotilla";
  readonly control: Control;
  readonly archive: BrowserArchive;
  readonly key: Signer;
  readonly self: ProcessId;
  readonly dirs: readonly string[];
  private readonly classroom: Classroom;
  private readonly found = new Map<string, FoundLab>();
  private observerFailure: unknown;

  constructor(classroom: Classroom, language: Language) {
    const { playground, files, archive } = classroom;
    this.classroom = classroom;
    this.language = language;
    this.self = { pid: ++classroom.lastPid, startTicks: String(playground.simulator.epochMs) };
    this.deps = { clock: playground.clock, random: playground.simulator.random, log: silentLogger };
    this.control = createControlClient(connectControl(playground));
    this.archive = archive;
    this.key = createSigner(Buffer.from(archive.key, "base64"));
    this.dirs = inOrder(
      Object.keys(files)
        .filter((path) => path.endsWith("/lab.yaml"))
        .map((path) => path.slice(0, path.indexOf("/"))),
    );
  }

  get student(): string {
    return this.classroom.archive.student;
  }

  rememberStudent(name: string): void {
    this.classroom.archive.student = name;
  }

  get api(): ApiClient {
    return this.classroom.playground.apiClient();
  }

  httpGet = (url: string): Promise<string> => getFromOutside(this.classroom.playground, url);

  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts {
    return labScripts(this.classroom.playground, namespace, values);
  }

  /** Does nothing, because the simulated registry already has the labs' images. */
  async makeImages(): Promise<void> {}

  async namespaces(): Promise<Record<string, string>> {
    return { [KUBECONFIG]: getNamespace(this.classroom.playground.home) };
  }

  async useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void> {
    const { home } = this.classroom.playground;
    for (const [path, namespace] of Object.entries(byKubeconfig)) {
      home.write(path, kubeconfigFor(home, namespace));
    }
  }

  load(dir: string, language = this.language): FoundLab {
    const key = `${dir} ${language}`;
    const found =
      this.found.get(key) ?? readLabDir(dir, language, (path) => this.classroom.files[path] ?? "");
    this.found.set(key, found);
    return found;
  }

  activeLab(): ActiveLab | undefined {
    return this.classroom.current;
  }

  setCurrent(current: ActiveLab | undefined): void {
    this.classroom.current = current;
  }

  withLock<T>(work: () => Promise<T>): Promise<T> {
    return this.classroom.mutex.runExclusive(work);
  }

  /**
   * Reports whether a process is still setting up a lab. A setup holds the lock. A process that was
   * preparing a lab when the cluster was saved has exited with its tab.
   */
  isAlive(id: ProcessId | undefined): boolean {
    return id?.startTicks === this.self.startTicks && this.classroom.mutex.pending > 0;
  }

  hasDrill(): boolean {
    return this.classroom.playground.drill !== undefined;
  }

  startObserver(): void {
    const { classroom, observerFailure } = this;
    this.observerFailure = undefined;
    if (observerFailure) throw observerFailure;
    if (classroom.observer) return;

    const observer: Classroom["observer"] = {};
    classroom.observer = observer;
    const publish = (report: ObserverReport) => (observer.report = report);
    void observeLab(this, { publish, shouldStop: () => false })
      .catch((error) => (this.observerFailure = error))
      .finally(() => (classroom.observer = undefined));
  }

  observerReport(): ObserverReport | undefined {
    return this.classroom.observer?.report;
  }
}
