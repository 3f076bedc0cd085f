/** Stores lab journals by path. */
export interface Archive {
  /** Returns the path for a new journal. */
  pathFor(name: string): string;
  /** Returns the paths of all journals. */
  list(): string[];
  /** Returns a journal's size, or 0 if it doesn't exist. Lets readers skip unchanged journals. */
  size(path: string): number;
  read(path: string): string;
  append(path: string, text: string): void;
  remove(path: string): void;
}
