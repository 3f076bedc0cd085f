import { Directory, File } from "./files.ts";

/**
 * A directory as JSON: its entries by name. A file is a string, and null marks a built-in program.
 */
export interface SavedDirectory {
  readonly [name: string]: SavedDirectory | string | null;
}

export const saveDirectory = ({ entries }: Directory): SavedDirectory =>
  Object.fromEntries(
    [...entries].map(([name, entry]) => [
      name,
      entry instanceof Directory ? saveDirectory(entry) : entry.isProgram ? null : entry.text,
    ]),
  );

export const loadDirectory = (saved: SavedDirectory): Directory =>
  new Directory(
    new Map(
      Object.entries(saved).map(([name, entry]) => {
        if (entry === null) return [name, new File("", { isProgram: true })];
        return [name, typeof entry === "string" ? new File(entry) : loadDirectory(entry)];
      }),
    ),
  );
