import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { LabSpec, Language } from "@flotilla/exercises/labs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { ComponentFlag } from "@flotilla/rpc/control";
import type { Archive } from "../record/archive.ts";
import type { Signer } from "../record/signature.ts";
import type { FoundLab } from "./catalog.ts";
import type { Control } from "./control.ts";
import type { Scripts } from "./scripts.ts";

export interface LabEnvironmentDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

/** The lab in progress in a cluster. */
export interface ActiveLab {
  /** The lab's directory. */
  dir: string;
  /** The path of the lab's journal. */
  journal: string;
  /** The context's namespace before the lab started, by kubeconfig. */
  namespacesBefore: Record<string, string>;
  /** User-set component flags before the lab started. */
  flagsBefore: ComponentFlag[];
  /** The process that is setting up the lab. Unset once setup is complete. */
  preparing?: ProcessId;
  /** Set when the teardown begins, whose repairs must not count as the learner's. */
  isEnding?: boolean;
}

/** What a lab's observer knows about the current step, beyond the journal. */
export interface ObserverReport {
  /** The path of the lab's journal. */
  journal: string;
  /** The index of the step. */
  step: number;
  /** Whether every source has been polled once, and every probe has succeeded or failed once. */
  hasStarted: boolean;
  /** Whether the cluster isn't in the state that the step requires. */
  isStateMissing: boolean;
  /** The sources that are unavailable, each with its error. */
  unobserved: string[];
  /** If the step has a command: when its last finished run started, in Unix milliseconds, or 0. */
  commandStartedMs?: number;
}

/**
 * A lab's environment: the cluster, the files and the lab in progress. Implemented by
 * `host/host-environment.ts` and by the playground.
 */
export interface LabEnvironment {
  readonly deps: LabEnvironmentDeps;
  readonly language: Language;
  /** The cluster's name. */
  readonly cluster: string;
  /** The learner's name, which seeds the labs' values. */
  readonly student: string;
  rememberStudent(name: string): void;

  readonly control: Control;
  readonly api: ApiClient;
  /**
   * Returns the body of an HTTP GET. Opens a new connection for each request, because Services
   * balance per connection.
   */
  httpGet(url: string): Promise<string>;
  /**
   * Returns a script runner whose `kubectl` and `flotilla` target this cluster and namespace.
   * `values` become shell variables.
   */
  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts;
  /** Builds the images that a lab needs, unless they exist. */
  makeImages(
    names: LabSpec["images"],
    scripts: Scripts,
    notify: (text: string) => void,
  ): Promise<void>;
  /**
   * Returns the kubeconfigs that have the cluster's context, each with the namespace that kubectl
   * uses there.
   */
  namespaces(): Promise<Record<string, string>>;
  /** Sets the context's default namespace in each kubeconfig. */
  useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void>;

  /** The directories of all labs, in order. */
  readonly dirs: readonly string[];
  load(dir: string, language?: Language): FoundLab;
  /** Stores learners' journals, which outlive clusters. */
  readonly archive: Archive;
  readonly key: Signer;

  /** Returns whether a drill has changed the cluster, so that no lab can start. */
  hasDrill?(): boolean;
  activeLab(): ActiveLab | undefined;
  setCurrent(current: ActiveLab | undefined): void;
  /**
   * Runs `work` under the cluster's lab lock, which serializes setup and teardown across processes.
   */
  withLock<T>(work: () => Promise<T>): Promise<T>;
  /** Identifies this process. */
  readonly self: ProcessId;
  isAlive(id: ProcessId | undefined): boolean;
  /**
   * Starts `observeLab` in the background, unless it is running.
   * @throws the error of an observer that this environment has started before
   */
  startObserver(): void;
  /** Returns the latest report of the running observer. */
  observerReport(): ObserverReport | undefined;
}
