import { zip } from "@flotilla/base";
import type { Keeper } from "./storage.ts";

/** The subset of IndexedDB that is used here. Node's types don't include it. */
interface Asked<T> {
  result: T;
  onsuccess: (() => void) | null;
  onerror: (() => void) | null;
}
interface ObjectStore {
  get(key: string): Asked<string | undefined>;
  getAll(): Asked<string[]>;
  getAllKeys(): Asked<string[]>;
  put(value: string, key: string): unknown;
  delete(key: string): unknown;
}
interface Database {
  createObjectStore(name: string): void;
  transaction(name: string, mode: "readonly" | "readwrite"): { objectStore(name: string): ObjectStore };
}
export interface DatabaseFactory {
  open(name: string, version: number): Asked<Database> & { onupgradeneeded: (() => void) | null };
}

const NAME = "flotilla-labs";

const answerTo = <T>(asked: Asked<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    asked.onsuccess = () => resolve(asked.result);
    asked.onerror = () => reject(new Error("browser storage (IndexedDB) is unavailable"));
  });

/**
 * Persists strings in IndexedDB. Each journal has its own key, so two tabs don't conflict. If the browser denies storage, as it may in a
 * private window, labs still work, but progress is lost with the tab.
 */
export function browserKeeper(factory: DatabaseFactory): Keeper {
  const opening = factory.open(NAME, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(NAME);
  const opened = answerTo(opening);
  const inStore = async <T>(otherwise: T, use: (store: ObjectStore) => Promise<T>): Promise<T> => {
    try {
      return await use((await opened).transaction(NAME, "readwrite").objectStore(NAME));
    } catch {
      return otherwise; // browsers refuse storage in many ways (private mode, quota, embedded frames), and labs work without it
    }
  };
  return {
    readAll: () =>
      inStore(new Map<string, string>(), async (store) => {
        const [names, texts] = await Promise.all([answerTo(store.getAllKeys()), answerTo(store.getAll())]);
        return new Map(zip(names, texts));
      }),
    first: (name, text) =>
      inStore(text, async (store) => {
        const known = await answerTo(store.get(name));
        if (known === undefined) store.put(text, name);
        return known ?? text;
      }),
    write: (name, text) => void inStore(undefined, async (store) => void store.put(text, name)),
    remove: (name) => void inStore(undefined, async (store) => void store.delete(name)),
  };
}
