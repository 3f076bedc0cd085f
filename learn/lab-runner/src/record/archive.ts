/** Keeps the journals of labs, each by its path. */
export interface Archive {
  /** Returns the path for a new journal. */
  pathFor(name: string): string;
  /** Returns the paths of all journals. */
  list(): string[];
  /** Returns how long a journal is, so that it needs not be read again if nothing was added. 0 if there is none. */
  size(path: string): number;
  read(path: string): string;
  append(path: string, text: string): void;
  remove(path: string): void;
}
