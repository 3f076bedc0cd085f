import { zip } from "@flotilla/base";
import type { KeyValueStore } from "./storage.ts";

/** The subset of IndexedDB that is used here. Node's types don't include it. */
interface DatabaseRequest<T> {
  result: T;
  onsuccess: (() => void) | null;
  onerror: (() => void) | null;
}
interface ObjectStore {
  get(key: string): DatabaseRequest<string | undefined>;
  getAll(): DatabaseRequest<string[]>;
  getAllKeys(): DatabaseRequest<string[]>;
  put(value: string, key: string): unknown;
  delete(key: string): unknown;
}
interface Database {
  createObjectStore(name: string): void;
  transaction(
    name: string,
    mode: "readonly" | "readwrite",
  ): { objectStore(name: string): ObjectStore };
}
export interface DatabaseFactory {
  open(
    name: string,
    version: number,
  ): DatabaseRequest<Database> & { onupgradeneeded: (() => void) | null };
}

const waitForResult = <T>(request: DatabaseRequest<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(new Error("browser storage (IndexedDB) is unavailable"));
  });

/**
 * Persists strings in IndexedDB. Each journal has its own key, so two tabs don't conflict. If the
 * browser denies storage, as it may in a private window, labs still work, but progress is lost with
 * the tab.
 */
export function indexedDbStorage(factory: DatabaseFactory, database: string): KeyValueStore {
  const opening = factory.open(database, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(database);
  const opened = waitForResult(opening);

  const inStore = async <T>(fallback: T, use: (store: ObjectStore) => Promise<T>): Promise<T> => {
    try {
      return await use((await opened).transaction(database, "readwrite").objectStore(database));
    } catch {
      // browsers refuse storage in many ways (private mode, quota, embedded frames), and labs work
      // without it
      return fallback;
    }
  };

  return {
    readAll: () =>
      inStore(new Map<string, string>(), async (store) => {
        const [names, texts] = await Promise.all([
          waitForResult(store.getAllKeys()),
          waitForResult(store.getAll()),
        ]);
        return new Map(zip(names, texts));
      }),
    read: (name) => inStore(undefined, (store) => waitForResult(store.get(name))),
    putIfAbsent: (name, text) =>
      inStore(text, async (store) => {
        const known = await waitForResult(store.get(name));
        if (known === undefined) store.put(text, name);
        return known ?? text;
      }),
    write: (name, text) => void inStore(undefined, async (store) => void store.put(text, name)),
    remove: (name) => void inStore(undefined, async (store) => void store.delete(name)),
  };
}
