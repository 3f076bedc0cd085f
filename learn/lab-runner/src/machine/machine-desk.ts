import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname, join } from "node:path";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { LabSpec, Language } from "@flotilla/labs";
import { HostLoad, hostCpus } from "@flotilla/process";
import { waitForLock } from "@flotilla/process/file-lock.ts";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { replaceFile } from "@flotilla/process/replace-file.ts";
import { Channel } from "@flotilla/rpc";
import { parse, stringify } from "yaml";
import type { TutorConfig } from "../config.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { type Control, controlOver } from "../lab/control.ts";
import type { Current, Desk, DeskPorts } from "../lab/desk.ts";
import type { Scripts } from "../lab/scripts.ts";
import type { Archive } from "../record/archive.ts";
import type { Signer } from "../record/signature.ts";
import { fileArchive } from "./file-archive.ts";
import { makeImages } from "./images.ts";
import { findNamespaces, useNamespaces } from "./kubeconfigs.ts";
import { labFolders, loadLab } from "./lab-folders.ts";
import { machineScripts } from "./script.ts";
import { SigningKey } from "./signing-key.ts";
import { visit } from "./visit.ts";
import { claimWatch, isWatched, releaseWatch } from "./watcher.ts";

/** The window over which host load is measured. */
const LOAD_MS = 10_000;

/** The lab environment of a real cluster. All state is in files, which several processes share. */
export class MachineDesk implements Desk {
  readonly ports: DeskPorts;
  readonly config: TutorConfig;
  /** This cluster's lab state directory, deleted with the cluster. */
  readonly folder: string;
  readonly archive: Archive;
  readonly self: ProcessId = readStat(process.pid)!;
  readonly isAlive = isAlive;
  readonly ask = visit;
  /** The directory for state that outlives clusters: journals and their signing key. */
  private readonly home: string;
  private openControl: Control | undefined;
  private openApi: ApiClient | undefined;

  constructor(ports: DeskPorts, config: TutorConfig) {
    this.ports = ports;
    this.config = config;
    this.folder = join(config.stateDir, "lab");
    this.home = join(config.home, ".labs");
    this.archive = fileArchive(this.home);
  }

  get language(): Language {
    return this.config.language;
  }

  get cluster(): string {
    return this.config.cluster;
  }

  /** The learner's name: from the command line, else the last one given, else the OS user name. */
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
    const { clock } = this.ports;
    this.openControl ??= controlOver(new Channel(`unix://${join(this.config.stateDir, "run/control.sock")}`, { clock }));
    return this.openControl;
  }

  get api(): ApiClient {
    if (!this.openApi) {
      const readFile = (path: string) => readFileSync(path, "utf8");
      const config = loadKubeconfig(this.adminFile, readFile);
      this.openApi = createRestClient({ clock: this.ports.clock, readFile, http: createNodeHttp(config.server, config.tls) }, config);
    }
    return this.openApi;
  }

  get key(): Signer {
    return SigningKey.open(join(this.home, "key.pem"));
  }

  get folders(): string[] {
    return labFolders(this.config.labs);
  }

  load(folder: string, language = this.language): FoundLab {
    return loadLab(folder, language);
  }

  ongoing(): Current | undefined {
    const file = join(this.folder, "current.json");
    return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Current) : undefined;
  }

  setCurrent(current: Current | undefined): void {
    const file = join(this.folder, "current.json");
    if (!current) return rmSync(file, { force: true });
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, JSON.stringify(current));
  }

  /**
   * Writes a kubeconfig for scripts that defaults to the lab's namespace. Each lab gets its own file, because processes of the previous lab
   * may still be running. The learner's kubeconfig is not modified.
   */
  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts {
    const { env, flotilla, cluster, home } = this.config;
    const file = join(this.folder, `kubeconfig-${namespace}`);
    const admin = parse(readFileSync(this.adminFile, "utf8"));
    for (const { context } of admin.contexts) context.namespace = namespace;
    mkdirSync(this.folder, { recursive: true });
    writeFileSync(file, stringify(admin), { mode: 0o600 });
    const own = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
    return machineScripts({
      env: { ...env, ...own, namespace, KUBECONFIG: file, FLOTILLA_HOME: home },
      ...{ flotilla, cluster },
      cwd: this.folder,
    });
  }

  makeImages(names: LabSpec["images"], scripts: Scripts, tell: (text: string) => void): Promise<void> {
    const { control, folder } = this;
    const { labs, dist, env } = this.config;
    return makeImages(names, { control, folder, root: join(labs, ".."), dist, scripts, env, tell });
  }

  namespaces(): Promise<Record<string, string>> {
    return findNamespaces(this.config, this.contextName);
  }

  useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void> {
    return useNamespaces(this.config, this.contextName, byKubeconfig);
  }

  async alone<T>(work: () => Promise<T>): Promise<T> {
    mkdirSync(this.folder, { recursive: true });
    const release = await waitForLock(this.ports.clock, join(this.folder, "lock"), "exclusive");
    try {
      return await work();
    } finally {
      release();
    }
  }

  /** Whether another process is already watching the lab, so that this one only has to read the journal. */
  get isWatched(): boolean {
    return isWatched(this.folder);
  }

  claimWatch(): boolean {
    return claimWatch(this.folder);
  }

  releaseWatch(): void {
    releaseWatch(this.folder);
  }

  watchLoad(): { isBusy(): boolean; stop(): void } {
    const load = new HostLoad(this.ports.clock, hostCpus, LOAD_MS);
    return { isBusy: () => load.summary().isBusy, stop: () => load.stop() };
  }

  /** The name of the cluster's context in kubeconfig files. */
  private get contextName(): string {
    return parse(readFileSync(this.adminFile, "utf8"))["current-context"];
  }

  private get adminFile(): string {
    return join(this.config.stateDir, "admin.conf");
  }

  close(): void {
    this.openControl?.close();
    this.openApi?.close();
  }
}
