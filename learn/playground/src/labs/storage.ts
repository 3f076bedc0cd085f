import type { Archive } from "@flotilla/exercise-runner/labs/core";
import { ANONYMOUS_STUDENT } from "@flotilla/exercises/labs/classroom.ts";

/** A key-value store that outlives the tab. */
export interface KeyValueStore {
  readAll(): Promise<Map<string, string>>;
  read(name: string): Promise<string | undefined>;
  /** Writes the value unless the key exists. Returns the stored value. */
  putIfAbsent(name: string, text: string): Promise<string>;
  write(name: string, text: string): void;
  remove(name: string): void;
}

/** Persists nothing. */
export const NO_STORAGE: KeyValueStore = {
  readAll: async () => new Map(),
  read: async () => undefined,
  putIfAbsent: async (_name, text) => text,
  write() {},
  remove() {},
};

const STUDENT = "student";
const KEY = "key";

/**
 * The learner's journals, name and signing key. They are cached in memory and written through to
 * persistent storage.
 */
export class BrowserArchive implements Archive {
  /** The private key that signs journals, in base64. */
  readonly key: string;
  private readonly texts: Map<string, string>;
  private readonly storage: KeyValueStore;

  private constructor(texts: Map<string, string>, storage: KeyValueStore, key: string) {
    this.texts = texts;
    this.storage = storage;
    this.key = key;
  }

  /**
   * Opens the archive in the browser's storage.
   * @param newKey is used if the learner has none yet
   */
  static async open(storage: KeyValueStore, newKey: string): Promise<BrowserArchive> {
    const key = await storage.putIfAbsent(KEY, newKey);
    return new BrowserArchive(await storage.readAll(), storage, key);
  }

  /** Returns whether the learner has entered a name. */
  get hasStudent(): boolean {
    return this.texts.has(STUDENT);
  }

  get student(): string {
    return this.texts.get(STUDENT) ?? ANONYMOUS_STUDENT;
  }

  set student(name: string) {
    this.set(STUDENT, name);
  }

  pathFor = (name: string): string => `${name}.jsonl`;
  list = (): string[] => [...this.texts.keys()].filter((name) => name.endsWith(".jsonl"));
  size = (path: string): number => this.texts.get(path)?.length ?? 0;
  read = (path: string): string => this.texts.get(path) ?? "";
  append = (path: string, text: string): void => this.set(path, this.read(path) + text);

  remove(path: string): void {
    this.texts.delete(path);
    this.storage.remove(path);
  }

  private set(name: string, text: string): void {
    this.texts.set(name, text);
    this.storage.write(name, text);
  }
}
