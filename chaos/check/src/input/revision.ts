// Gets the files of a Git revision, without changing the user's repository.
import { existsSync, mkdtempSync, realpathSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, isAbsolute, join, relative } from "node:path";
import { CommandError, run } from "@flotilla/process/command.ts";

const TIMEOUT_MS = 120_000;

/** The files of a revision, in a temporary directory that is deleted when this is disposed of. */
export interface Checkout extends Disposable {
  /** The abbreviated name of the commit. */
  commit: string;
  /** Returns the revision's version of a path of the working tree, if it has one. */
  locate(path: string): string | undefined;
}

/** Returns the path in `to` that corresponds to an existing path in `from`, if there is such a file. */
export function findCounterpart(path: string, from: string, to: string): string | undefined {
  if (!existsSync(path)) return undefined;
  const inner = relative(realpathSync(from), realpathSync(path));
  if (inner.split("/")[0] === ".." || isAbsolute(inner)) return undefined;
  return existsSync(join(to, inner)) ? join(to, inner) : undefined;
}

/**
 * Checks out a revision of the repository that has a path. All of it is needed, because
 * kustomizations and charts refer to other directories.
 * @param variables the user's environment
 * @throws Error if Git, the repository or the revision is missing
 */
export async function checkOutRevision(
  path: string,
  revision: string,
  { variables, signal }: { variables: Readonly<Record<string, string>>; signal?: AbortSignal },
): Promise<Checkout> {
  const git = async (directory: string, args: string[], env: Record<string, string> = {}) => {
    // Without these options, Git could start a program of the repository, or write to it.
    const options = ["core.fsmonitor=false", "core.hooksPath=/dev/null", "core.splitIndex=false"];
    const argv = ["git", ...options.flatMap((option) => ["-c", option]), "-C", directory, ...args];
    return (
      await run(argv, { env: { ...variables, ...env }, timeoutMs: TIMEOUT_MS, signal })
    ).trim();
  };
  const explain = (reason: string) => (error: unknown) => {
    if (!(error instanceof CommandError)) throw error;
    const why = error.code === "ENOENT" ? "git is not installed" : reason;
    const detail = error.printed ? ` (${error.printed.split("\n")[0]})` : "";
    throw new Error(`--from ${revision} is no file or directory, and ${why}${detail}`, {
      cause: error,
    });
  };

  const root = await git(statSync(path).isDirectory() ? path : dirname(path), [
    "rev-parse",
    "--show-toplevel",
  ]).catch(explain(`${path} isn't in a Git repository`));
  const commit = await git(root, [
    ...["rev-parse", "--verify", "--quiet", "--short=12"],
    ...["--end-of-options", `${revision}^{commit}`],
  ]).catch(explain("the repository has no such revision. A shallow clone has to fetch it first"));

  using cleanup = new DisposableStack();
  const directory = mkdtempSync(join(tmpdir(), "flotilla-revision-"));
  cleanup.defer(() => rmSync(directory, { recursive: true, force: true }));
  const tree = join(directory, "tree");
  const env = { GIT_INDEX_FILE: join(directory, "index"), GIT_LFS_SKIP_SMUDGE: "1" };
  await git(root, ["read-tree", commit], env);
  await git(root, ["checkout-index", "--all", `--prefix=${tree}/`], env);

  const owned = cleanup.move();
  return {
    commit,
    locate: (file) => findCounterpart(file, root, tree),
    [Symbol.dispose]: () => owned.dispose(),
  };
}
