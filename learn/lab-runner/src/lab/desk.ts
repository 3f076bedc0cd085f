import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { LabSpec, Language } from "@flotilla/labs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { FlagChange } from "@flotilla/rpc/control";
import type { Archive } from "../record/archive.ts";
import type { Signer } from "../record/signature.ts";
import type { FoundLab } from "./catalog.ts";
import type { Control } from "./control.ts";
import type { Scripts } from "./scripts.ts";

export interface DeskPorts {
  clock: Clock;
  random: Random;
  log: Logger;
}

/** The lab that is going on in a cluster. */
export interface Current {
  /** The folder of the lab. */
  folder: string;
  /** The path of its journal. */
  journal: string;
  /** For each kubeconfig with the cluster's context: the namespace there before the lab began. */
  namespacesBefore: Record<string, string>;
  /** The flags of the cluster's components that users had set before the lab began. */
  flagsBefore: FlagChange[];
  /** The program that prepares the lab, until that is done. */
  preparing?: ProcessId;
}

/**
 * Everything around a lab: the cluster, the files, and the lab that is going on. `machine/machine-desk.ts` is that of a real machine. In a
 * browser's tab, there is another one.
 */
export interface Desk {
  readonly ports: DeskPorts;
  readonly language: Language;
  /** The cluster's name. */
  readonly cluster: string;
  /** The learner's name, which decides the values in the labs. */
  readonly student: string;
  rememberStudent(name: string): void;

  readonly control: Control;
  readonly api: ApiClient;
  /** Returns what a URL answers. Each request has a connection of its own, because a Service chooses a pod for each connection. */
  ask(url: string): Promise<string>;
  /** Lets scripts use `kubectl` and `flotilla` in a namespace of the cluster. The learner's values are variables in them. */
  scripts(namespace: string, values: Readonly<Record<string, unknown>>): Scripts;
  /** Makes the images that a lab needs, unless they are there. */
  makeImages(names: LabSpec["images"], scripts: Scripts, tell: (text: string) => void): Promise<void>;
  /** Returns the kubeconfigs that have the cluster's context, each with the namespace that kubectl uses there. */
  namespaces(): Promise<Record<string, string>>;
  /** Lets the learner's kubectl work in these namespaces without `-n`. */
  useNamespaces(byKubeconfig: Readonly<Record<string, string>>): Promise<void>;

  /** The folders of all labs, in order. */
  readonly folders: readonly string[];
  load(folder: string, language?: Language): FoundLab;
  /** Keeps the journals of learners. They outlive clusters. */
  readonly archive: Archive;
  readonly key: Signer;

  ongoing(): Current | undefined;
  setCurrent(current: Current | undefined): void;
  /** Lets only one program at a time begin or end a lab of this cluster. The others wait. */
  alone<T>(work: () => Promise<T>): Promise<T>;
  /** Identifies this program. */
  readonly self: ProcessId;
  isAlive(program: ProcessId | undefined): boolean;
  /** Lets this program watch the lab, unless another one does. Returns whether it is this one. */
  claimWatch(): boolean;
  releaseWatch(): void;
  /** Begins to measure whether others use the processors, so that measured times say little about the cluster. */
  watchLoad(): { isBusy(): boolean; stop(): void };
}
