import { dirname, join, normalize } from "node:path";

/** An in-memory file. Writes replace its entire contents. */
export class File {
  text: string;
  readonly isProgram: boolean;

  constructor(text = "", { isProgram = false } = {}) {
    this.text = text;
    this.isProgram = isProgram;
  }
}

/** An in-memory directory. Several trees can share one, as containers share a volume. */
export class Directory {
  readonly entries: Map<string, File | Directory>;

  constructor(entries: Directory["entries"] = new Map()) {
    this.entries = entries;
  }
}

/** A file or directory that is mounted into a container, such as a volume. */
export interface Mount {
  readonly entry: File | Directory;
  readonly readOnly: boolean;
}

/** A file system error, with Linux's message. */
export class FileError extends Error {
  override name = "FileError";
  readonly path: string;

  constructor(path: string, why: string, options?: ErrorOptions) {
    super(why, options);
    this.path = path;
  }
}

/** Returns the normalized absolute path. */
export const absolute = (path: string, dir = "/"): string =>
  normalize(path.startsWith("/") ? path : join("/", dir, path)).replace(/(.)\/$/, "$1");

/** The file system of a node or a container. All paths are absolute. */
export class FileTree {
  readonly root: Directory;
  private mounts: ReadonlyMap<string, Mount> = new Map();

  constructor(root = new Directory()) {
    this.root = root;
  }

  find(path: string): File | Directory | undefined {
    let at: File | Directory | undefined = this.root;
    for (const part of splitPath(path)) {
      at = at instanceof Directory ? at.entries.get(part) : undefined;
    }
    return at;
  }

  /**
   * Returns the contents of a file.
   * @throws FileError
   */
  read(path: string): string {
    const found = this.find(path);
    if (!found) throw new FileError(path, "No such file or directory");
    if (found instanceof Directory) throw new FileError(path, "Is a directory");
    return found.text;
  }

  /**
   * Creates or overwrites a file.
   * @throws FileError if the parent directory is missing or read-only
   */
  write(path: string, text: string): void {
    if (path === "/dev/null") return;
    const known = this.find(path);
    if (known instanceof Directory) throw new FileError(path, "Is a directory");
    if (!known) return this.replace(path, new File(text));
    this.writableParent(path);
    known.text = text;
  }

  append(path: string, text: string): void {
    const known = this.find(path);
    this.write(path, (known instanceof File ? known.text : "") + text);
  }

  /**
   * Replaces the entry at this path.
   * @throws FileError if the parent directory is missing or read-only
   */
  replace(path: string, entry: File | Directory): void {
    const { dir, name } = this.writableParent(path);
    dir.entries.set(name, entry);
  }

  /**
   * Creates or replaces the entry at this path, and creates missing parent directories.
   * @throws FileError
   */
  put(path: string, entry: File | Directory): void {
    this.mkdirAll(dirname(absolute(path)));
    this.replace(path, entry);
  }

  /** Mounts volumes. A read-only mount covers everything below it, except for nested mounts. */
  mount(
    volumes: ReadonlyMap<string, Mount>,
    { readOnlyRoot = false }: { readOnlyRoot?: boolean | undefined } = {},
  ): void {
    for (const [path, { entry }] of volumes) this.put(path, entry);
    this.mounts = new Map([
      ["/", { entry: this.root, readOnly: readOnlyRoot }],
      ...[...volumes].map(([path, volume]) => [absolute(path), volume] as const),
    ]);
  }

  /**
   * Returns a directory, creating it and its parents if needed, like `mkdir -p`.
   * @throws FileError
   */
  mkdirAll(path: string): Directory {
    let at = this.root;
    for (const part of splitPath(path)) {
      const next = at.entries.get(part);
      if (next instanceof File) throw new FileError(path, "Not a directory");
      if (!next && this.isReadOnly(path)) throw new FileError(path, "Read-only file system");
      const directory = next ?? new Directory();
      at.entries.set(part, directory);
      at = directory;
    }
    return at;
  }

  /**
   * Removes a file or directory.
   * @throws FileError if it doesn't exist or is read-only
   */
  remove(path: string): void {
    if (!this.find(path)) throw new FileError(path, "No such file or directory");
    const { dir, name } = this.writableParent(path);
    dir.entries.delete(name);
  }

  /** Returns the sorted paths that match a glob such as "/data/*.txt". */
  match(pattern: string, compilePattern: (text: string) => RegExp): string[] {
    let found = [""];
    for (const part of splitPath(pattern)) {
      const requested = compilePattern(part);
      found = found.flatMap((path) => {
        const dir = this.find(path);
        if (!(dir instanceof Directory)) return [];
        const names = [...dir.entries.keys()].filter(
          (name) => requested.test(name) && (part.startsWith(".") || !name.startsWith(".")),
        );
        return names.sort().map((name) => `${path}/${name}`);
      });
    }
    return found;
  }

  private writableParent(path: string): { dir: Directory; name: string } {
    const parts = splitPath(path);
    const name = parts.pop() ?? "";
    const dir = this.find(`/${parts.join("/")}`);
    if (!dir) throw new FileError(path, "No such file or directory");
    if (dir instanceof File) throw new FileError(path, "Not a directory");
    if (this.isReadOnly(path)) throw new FileError(path, "Read-only file system");
    return { dir, name };
  }

  private isReadOnly(path: string): boolean {
    let at = absolute(path);
    while (at !== "/" && !this.mounts.has(at)) at = dirname(at);
    return this.mounts.get(at)?.readOnly ?? false;
  }
}

const splitPath = (path: string): string[] => absolute(path).split("/").filter(Boolean);
