import { silentLogger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  type ActiveLab,
  type Control,
  controlOver,
  type FoundLab,
  inOrder,
  type LabEnvironment,
  type LabEnvironmentDeps,
  readLabDir,
  type Scripts,
  type Signer,
} from "@flotilla/lab-runner/core";
import type { Language } from "@flotilla/labs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { controlOf } from "../dashboard/control/connect.ts";
import { visit } from "../dashboard/control/service-url.ts";
import { kubeconfigFor, namespaceOf } from "../terminal/kubeconfig.ts";
import { KUBECONFIG } from "../terminal/kubectl.ts";
import type { Classroom } from "./classroom.ts";
import { labScripts } from "./scripts.ts";
import { signerOf } from "./signing-key.ts";
import type { Shelf } from "./storage.ts";

/** The lab environment of a cluster in a browser tab. */
export class TabDesk implements LabEnvironment {
  readonly deps: LabEnvironmentDeps;
  readonly language: Language;
  readonly cluster = "flotilla";
  readonly control: Control;
  readonly archive: Shelf;
  readonly key: Signer;
  readonly self: ProcessId;
  readonly dirs: readonly string[];
  private readonly room: Classroom;
  private readonly found = new Map<string, FoundLab>();

  constructor(room: Classroom, language: Language) {
    const { site, files, shelf } = room;
    this.room = room;
    this.language = language;
    this.self = { pid: 1, start_ticks: String(site.simulator.epoch_ms) };
    this.deps = { clock: site.clock, random: site.simulator.random, log: silentLogger };
    this.control = controlOver(controlOf(site));
    this.archive = shelf;
    this.key = signerOf(Buffer.from(shelf.key, "base64"));
    this.dirs = inOrder(Object.keys(files).flatMap((path) => (path.endsWith("/lab.yaml") ? [path.slice(0, path.indexOf("/"))] : [])));
  }

  get student(): string {
    return this.room.shelf.student;
  }

  rememberStudent(name: string): void {
    this.room.shelf.student = name;
  }

  get api(): ApiClient {
    return this.room.site.apiClient();
  }

  httpGet = (url: string): Promise<string> => visit(this.room.site, url);

  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts {
    return labScripts(this.room.site, namespace, values);
  }

  /** The simulated registry already has the labs' images. */
  async makeImages(): Promise<void> {}

  async namespaces(): Promise<Record<string, string>> {
    return { [KUBECONFIG]: namespaceOf(this.room.site.home) };
  }

  async useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void> {
    const { home } = this.room.site;
    for (const [path, namespace] of Object.entries(byKubeconfig)) home.write(path, kubeconfigFor(home, namespace));
  }

  load(folder: string, language = this.language): FoundLab {
    const key = `${folder} ${language}`;
    const found = this.found.get(key) ?? readLabDir(folder, language, (path) => this.room.files[path] ?? "");
    this.found.set(key, found);
    return found;
  }

  ongoing(): ActiveLab | undefined {
    return this.room.current;
  }

  setCurrent(current: ActiveLab | undefined): void {
    this.room.current = current;
  }

  withLock<T>(work: () => Promise<T>): Promise<T> {
    return this.room.mutex.runExclusive(work);
  }

  /** A process that was preparing a lab when the cluster was saved has exited with its tab. */
  isAlive(program: ProcessId | undefined): boolean {
    return program?.start_ticks === this.self.start_ticks;
  }

  claimWatch(): boolean {
    this.room.watcher ??= this;
    return this.room.watcher === this;
  }

  releaseWatch(): void {
    if (this.room.watcher === this) this.room.watcher = undefined;
  }

  /** In a busy browser, simulated time slows down, so load never distorts timings. */
  watchLoad(): { isBusy(): boolean; stop(): void } {
    return { isBusy: () => false, stop() {} };
  }
}
