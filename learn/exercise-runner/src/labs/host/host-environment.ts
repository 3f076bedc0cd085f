import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import {
  findContextFile,
  namespaceIn,
  setNamespace,
} from "@flotilla/cluster-client/kubeconfig-file.ts";
import type { LabSpec, Language } from "@flotilla/exercises/labs";
import { waitForLock } from "@flotilla/process/file-lock.ts";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { readSavedFile } from "@flotilla/process/read-input.ts";
import { replaceFile } from "@flotilla/process/replace-file.ts";
import { getActiveFile } from "@flotilla/recording/drill-api.ts";
import { Channel } from "@flotilla/rpc";
import { parse, stringify } from "yaml";
import type { HostConfig, LabRunnerConfig } from "../config.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { type Control, createControlClient } from "../lab/control.ts";
import type {
  ActiveLab,
  LabEnvironment,
  LabEnvironmentDeps,
  ObserverReport,
} from "../lab/environment.ts";
import type { Scripts } from "../lab/scripts.ts";
import type { Archive } from "../record/archive.ts";
import type { Signer } from "../record/signature.ts";
import { fileArchive } from "./file-archive.ts";
import { httpGet } from "./http-get.ts";
import { makeImages } from "./images.ts";
import { labDirs, loadLab } from "./lab-dirs.ts";
import { ObserverProcess } from "./observer-process.ts";
import { hostScripts } from "./script.ts";
import { SigningKey } from "./signing-key.ts";

/** The lab environment of a real cluster. All state is in files, which several processes share. */
export class HostLabEnvironment<Config extends HostConfig = LabRunnerConfig>
  implements LabEnvironment
{
  readonly deps: LabEnvironmentDeps;
  readonly config: Config;
  /** This cluster's lab state directory, deleted with the cluster. */
  readonly dir: string;
  readonly archive: Archive;
  readonly observer: ObserverProcess;
  readonly self: ProcessId = readStat(process.pid)!;
  readonly isAlive = isAlive;
  readonly httpGet = httpGet;
  /** The directory for state that outlives clusters: journals and their signing key. */
  private readonly home: string;
  private openControl: Control | undefined;
  private openApi: ApiClient | undefined;

  constructor(deps: LabEnvironmentDeps, config: Config) {
    this.deps = deps;
    this.config = config;
    this.dir = join(config.stateDir, "lab");
    this.home = join(config.home, ".labs");
    this.archive = fileArchive(this.home);
    this.observer = new ObserverProcess(this.dir, config);
  }

  get language(): Language {
    return this.config.language;
  }

  get cluster(): string {
    return this.config.cluster;
  }

  /**
   * Returns the learner's name: from the command line, else the last saved one, else the OS user
   * name.
   */
  get student(): string {
    const { student } = this.config;
    const file = join(this.home, "student");
    if (!student) return existsSync(file) ? readFileSync(file, "utf8") : userInfo().username;
    this.rememberStudent(student);
    return student;
  }

  rememberStudent(name: string): void {
    mkdirSync(this.home, { recursive: true });
    writeFileSync(join(this.home, "student"), name);
  }

  get control(): Control {
    const { clock } = this.deps;
    this.openControl ??= createControlClient(
      new Channel(`unix://${this.controlSocket}`, { clock }),
    );
    return this.openControl;
  }

  get api(): ApiClient {
    if (!this.openApi) {
      const readFile = (path: string) => readFileSync(path, "utf8");
      const config = loadKubeconfig(this.adminFile, readFile);
      // Checks must not stay with an API server that the learner has broken.
      const socket = join(this.config.stateDir, "run/api.sock");
      const http = createNodeHttp(
        config.server,
        config.tls,
        existsSync(socket) ? socket : undefined,
      );
      this.openApi = createRestClient({ clock: this.deps.clock, readFile, http }, config);
    }
    return this.openApi;
  }

  get key(): Signer {
    return SigningKey.open(join(this.home, "key.pem"));
  }

  get dirs(): string[] {
    return labDirs(this.config.labs);
  }

  load(dir: string, language = this.language): FoundLab {
    return loadLab(dir, language);
  }

  hasDrill(): boolean {
    return existsSync(getActiveFile(this.config.stateDir));
  }

  activeLab(): ActiveLab | undefined {
    return readSavedFile(join(this.dir, "current.json"), {
      "dir!": "string",
      "journal!": "string",
      namespacesBefore: { "*": "string" },
      flagsBefore: [{}],
      preparing: {},
      isEnding: "boolean",
    });
  }

  setCurrent(current: ActiveLab | undefined): void {
    const file = join(this.dir, "current.json");
    if (!current) return rmSync(file, { force: true });
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, JSON.stringify(current));
  }

  /**
   * Writes a kubeconfig for scripts that defaults to the lab's namespace. Each lab gets its own
   * file, because processes of the previous lab may still be running. The learner's kubeconfig is
   * not modified.
   */
  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts {
    const { env, flotilla, cluster, home } = this.config;
    const file = join(this.dir, `kubeconfig-${namespace}`);
    const admin = parse(readFileSync(this.adminFile, "utf8"));
    for (const { context } of admin.contexts) context.namespace = namespace;
    mkdirSync(this.dir, { recursive: true });
    writeFileSync(file, stringify(admin), { mode: 0o600 });
    const variables = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, String(value)]),
    );
    return hostScripts({
      env: { ...env, ...variables, namespace, KUBECONFIG: file, FLOTILLA_HOME: home },
      flotilla,
      cluster,
      cwd: this.dir,
    });
  }

  makeImages(
    names: LabSpec["images"],
    scripts: Scripts,
    notify: (text: string) => void,
  ): Promise<void> {
    const { control, dir } = this;
    const { dist, env } = this.config;
    return makeImages(names, { control, dir, root: join(dist, ".."), dist, scripts, env, notify });
  }

  async namespaces(): Promise<Record<string, string>> {
    const { contextName } = this;
    const namespaces: Record<string, string> = {};
    for (const list of this.config.kubeconfigs) {
      const file = findContextFile(list.split(":"), contextName);
      if (file) namespaces[resolve(file)] = namespaceIn([file], contextName) ?? "";
    }
    return namespaces;
  }

  async useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void> {
    const options = { clock: this.deps.clock, stateDir: this.config.stateDir };
    for (const [file, namespace] of Object.entries(byKubeconfig)) {
      await setNamespace(file, this.contextName, namespace, options);
    }
  }

  async withLock<T>(action: () => Promise<T>): Promise<T> {
    mkdirSync(this.dir, { recursive: true });
    const release = await waitForLock(this.deps.clock, join(this.dir, "lock"), "exclusive");
    try {
      return await action();
    } finally {
      release();
    }
  }

  startObserver(): void {
    // Without flotillad, each observer would exit at once, and a polling caller would start another.
    if (existsSync(this.controlSocket)) this.observer.start();
  }

  observerReport(): ObserverReport | undefined {
    return this.observer.readReport();
  }

  /**
   * Returns the index of the last step that a terminal has shown. The observer may have completed
   * it since.
   */
  shownStep(journal: string): number {
    const shown = readSavedFile<{ journal: string; step: number }>(join(this.dir, "shown.json"), {
      "journal!": "string",
      "step!": "number",
    });
    return shown?.journal === journal ? shown.step : 0;
  }

  setShownStep(journal: string, step: number): void {
    replaceFile(join(this.dir, "shown.json"), JSON.stringify({ journal, step }));
  }

  /** Returns the path of flotillad's socket. */
  get controlSocket(): string {
    return join(this.config.stateDir, "run/control.sock");
  }

  /** Returns the name of the cluster's context in kubeconfig files. */
  private get contextName(): string {
    return parse(readFileSync(this.adminFile, "utf8"))["current-context"];
  }

  /** Returns the path of the administrator's kubeconfig. */
  get adminFile(): string {
    return join(this.config.stateDir, "admin.conf");
  }

  close(): void {
    this.openControl?.close();
    this.openApi?.close();
  }
}
