import { File, Folder } from "./files.ts";

/** A directory as JSON: its entries by name. A file is a string, and null marks a built-in program. */
export interface SavedFolder {
  readonly [name: string]: SavedFolder | string | null;
}

export const saveFolder = ({ entries }: Folder): SavedFolder =>
  Object.fromEntries(
    [...entries].map(([name, entry]) => [name, entry instanceof Folder ? saveFolder(entry) : entry.isProgram ? null : entry.text]),
  );

export const loadFolder = (saved: SavedFolder): Folder =>
  new Folder(
    new Map(
      Object.entries(saved).map(([name, entry]) => {
        if (entry === null) return [name, new File("", true)];
        return [name, typeof entry === "string" ? new File(entry) : loadFolder(entry)];
      }),
    ),
  );
