import {
  type ChildProcessWithoutNullStreams,
  type SpawnOptions,
  spawn,
  spawnSync,
} from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { unlessErrorCode } from "@flotilla/base";

/** A range of subordinate IDs (subuid(5)). */
export interface IdRange {
  first: number;
  count: number;
}

/**
 * Returns a user's ranges from the contents of /etc/subuid or /etc/subgid, whose lines have a
 * username or a UID.
 */
export function parseRanges(text: string, name: string, uid: number): IdRange[] {
  const ranges: IdRange[] = [];
  for (const line of text.split("\n")) {
    const [owner, first, count] = line.trim().split(":");
    const isOurs = owner === name || owner === String(uid);
    if (isOurs && Number(count) > 0) ranges.push({ first: Number(first), count: Number(count) });
  }
  return ranges;
}

/**
 * Returns the arguments for newuidmap(1): this user maps to 0, and the subordinate IDs follow from
 * 1.
 * @param id this user's UID or GID
 */
export function mapArguments(id: number, ranges: readonly IdRange[]): string[] {
  let next = 1;
  const rest = ranges.flatMap(({ first, count }) => {
    next += count;
    return [next - count, first, count];
  });
  return [0, id, 1, ...rest].map(String);
}

interface Maps {
  users: string[];
  groups: string[];
}

/** Thrown when this user has no subordinate IDs, or a tool that maps them is missing. */
class NoSubordinateIdsError extends Error {}

/**
 * Returns the ID mappings for this user's namespaces.
 * @throws NoSubordinateIdsError if only a single ID can be mapped
 */
function plannedMaps(): Maps {
  const { username, uid, gid } = currentUser();
  const users = parseRanges(read("/etc/subuid"), username, uid);
  const groups = parseRanges(read("/etc/subgid"), username, uid);
  if (users.length === 0 || groups.length === 0) {
    throw new NoSubordinateIdsError(`/etc/subuid and /etc/subgid reserve no ids for ${username}`);
  }
  const missing = ["newuidmap", "newgidmap"].find(
    (binary) => spawnSync(binary, { stdio: "ignore" }).error,
  );
  if (missing) {
    throw new NoSubordinateIdsError(
      `${missing} is not installed (package uidmap on Debian and Ubuntu)`,
    );
  }
  return { users: mapArguments(uid, users), groups: mapArguments(gid, groups) };
}

/** Returns the reason why subordinate IDs are unavailable, or undefined if they are available. */
export function subordinateIdsProblem(): string | undefined {
  try {
    plannedMaps();
    return undefined;
  } catch (error) {
    if (error instanceof NoSubordinateIdsError) return error.message;
    throw error;
  }
}

/** Maps this user's subordinate IDs into the namespace of `pid`. Returns whether that worked. */
function mapSubordinateIds(pid: number): boolean {
  try {
    const { users, groups } = plannedMaps();
    return (
      spawnSync("newgidmap", [String(pid), ...groups], { stdio: "ignore" }).status === 0 &&
      spawnSync("newuidmap", [String(pid), ...users], { stdio: "ignore" }).status === 0
    );
  } catch (error) {
    if (error instanceof NoSubordinateIdsError) return false;
    throw error;
  }
}

/** Writes the UID and GID maps of a new user namespace. `pid` is a process in it. */
function mapIds(pid: number): void {
  if (mapSubordinateIds(pid)) return;
  const { uid, gid } = currentUser();
  if (read(`/proc/${pid}/gid_map`) === "") {
    writeFileSync(`/proc/${pid}/setgroups`, "deny"); // required for unprivileged users
    writeFileSync(`/proc/${pid}/gid_map`, `0 ${gid} 1`);
  }
  writeFileSync(`/proc/${pid}/uid_map`, `0 ${uid} 1`);
}

/**
 * Waits until the IDs are mapped, then execs the command, which thereby gains all capabilities in
 * the namespace.
 */
const WAIT = 'echo && read -r _ && exec "$@"';

/**
 * Starts a command in a new user namespace in which this user is root. The command reads from the
 * child's stdin. Needs no privileges, but the kernel must allow user namespaces.
 * @throws Error if it doesn't
 * @param flags unshare(1) flags for additional namespaces
 */
export async function startMapped(
  argv: readonly string[],
  flags: readonly string[] = [],
  options: SpawnOptions = {},
): Promise<ChildProcessWithoutNullStreams> {
  const child = spawn("unshare", ["--user", ...flags, "sh", "-c", WAIT, "sh", ...argv], {
    ...options,
    stdio: ["pipe", "pipe", "pipe"],
  });
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  child.stdin.on("error", () => {}); // the command may exit without reading all input
  await new Promise<void>((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", () => reject(new Error(errors.trim() || "unshare --user exited")));
    child.stdout.once("data", () => resolve());
  });
  if (child.pid === undefined) throw new Error("unshare could not be started");
  mapIds(child.pid);
  child.stdin.write("\n");
  return child;
}

/**
 * Works like `startMapped`, but runs the command to completion.
 * @throws Error with the command's stderr if it fails
 */
export async function runMapped(argv: readonly string[], input = ""): Promise<void> {
  const child = await startMapped(argv);
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  child.stdout.resume();
  child.stdin.end(input);
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`${argv[0]} exited with ${code}: ${errors.trim()}`);
}

function currentUser(): { username: string; uid: number; gid: number } {
  if (!process.getuid || !process.getgid) throw new Error("user namespaces require Linux");
  const uid = process.getuid();
  const gid = process.getgid();
  try {
    return { username: userInfo().username, uid, gid };
  } catch {
    return { username: `the user ${uid}`, uid, gid }; // /etc/passwd doesn't list the user
  }
}

function read(path: string): string {
  return unlessErrorCode(["ENOENT", "EACCES", "ESRCH"], () => readFileSync(path, "utf8")) ?? "";
}
