import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { unlessErrorCode } from "@flotilla/base";

/** Ids that are reserved for a user's namespaces (subuid(5)). */
export interface IdRange {
  first: number;
  count: number;
}

/** Returns a user's ranges in the text of /etc/subuid or /etc/subgid, whose lines name the user or give its number. */
export function rangesOf(text: string, name: string, uid: number): IdRange[] {
  return text.split("\n").flatMap((line) => {
    const [owner, first, count] = line.trim().split(":");
    const isOurs = owner === name || owner === String(uid);
    return isOurs && Number(count) > 0 ? [{ first: Number(first), count: Number(count) }] : [];
  });
}

/**
 * Returns what newuidmap(1) expects: in the namespace this user has the id 0, and the reserved ids follow from 1 on.
 * @param own this user's id
 */
export function mapArguments(own: number, ranges: readonly IdRange[]): string[] {
  let next = 1;
  const rest = ranges.flatMap(({ first, count }) => {
    next += count;
    return [next - count, first, count];
  });
  return [0, own, 1, ...rest].map(String);
}

interface Maps {
  users: string[];
  groups: string[];
}

/** Returns the maps of this user's namespaces, or the reason why only this user itself can exist there. */
function plannedMaps(): Maps | string {
  const { username, uid, gid } = currentUser();
  const users = rangesOf(read("/etc/subuid"), username, uid);
  const groups = rangesOf(read("/etc/subgid"), username, uid);
  if (users.length === 0 || groups.length === 0) return `/etc/subuid and /etc/subgid reserve no ids for ${username}`;
  const missing = ["newuidmap", "newgidmap"].find((program) => spawnSync(program, { stdio: "ignore" }).error);
  if (missing) return `the program ${missing} is missing, which is part of the package uidmap on Debian and Ubuntu`;
  return { users: mapArguments(uid, users), groups: mapArguments(gid, groups) };
}

/** Says why this user's namespaces have no other users than root. Returns undefined if they have. */
export function subordinateIdsProblem(): string | undefined {
  const maps = plannedMaps();
  return typeof maps === "string" ? maps : undefined;
}

/** Gives a new user namespace its users and groups. `pid` is a process in it. */
function mapIds(pid: number): void {
  const maps = plannedMaps();
  const isMapped =
    typeof maps !== "string" &&
    spawnSync("newgidmap", [String(pid), ...maps.groups], { stdio: "ignore" }).status === 0 &&
    spawnSync("newuidmap", [String(pid), ...maps.users], { stdio: "ignore" }).status === 0;
  if (isMapped) return;
  const { uid, gid } = currentUser();
  if (read(`/proc/${pid}/gid_map`) === "") {
    writeFileSync(`/proc/${pid}/setgroups`, "deny"); // the kernel demands this of users without rights
    writeFileSync(`/proc/${pid}/gid_map`, `0 ${gid} 1`);
  }
  writeFileSync(`/proc/${pid}/uid_map`, `0 ${uid} 1`);
}

/** Waits until the ids are mapped, and then becomes the command, which gets all rights in the namespace by that. */
const WAIT = 'echo && read -r _ && exec "$@"';

/**
 * Starts a command in a new user namespace, in which this user is root. The command reads its input from the child's stdin. It
 * needs no rights, except that the kernel has to allow user namespaces. @throws Error if it doesn't
 * @param flags of unshare(1), for further namespaces
 */
export async function startMapped(
  argv: readonly string[],
  flags: readonly string[] = [],
  options: SpawnOptions = {},
): Promise<ChildProcess> {
  const child = spawn("unshare", ["--user", ...flags, "sh", "-c", WAIT, "sh", ...argv], { ...options, stdio: ["pipe", "pipe", "pipe"] });
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  child.stdin.on("error", () => {}); // the command may end without reading all input
  await new Promise<void>((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", () => reject(new Error(errors.trim() || "unshare --user has ended")));
    child.stdout.once("data", () => resolve());
  });
  mapIds(child.pid!);
  child.stdin.write("\n");
  return child;
}

/** Runs a command as `startMapped` does, to its end. @throws Error with the command's messages if it fails */
export async function runMapped(argv: readonly string[], input = ""): Promise<void> {
  const child = await startMapped(argv);
  let errors = "";
  child.stderr!.on("data", (text) => (errors += text));
  child.stdout!.resume();
  child.stdin!.end(input);
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`${argv[0]} ended with ${code}: ${errors.trim()}`);
}

function currentUser(): { username: string; uid: number; gid: number } {
  const [uid, gid] = [process.getuid!(), process.getgid!()];
  try {
    return { username: userInfo().username, uid, gid };
  } catch {
    return { username: `the user ${uid}`, uid, gid }; // /etc/passwd doesn't list the user
  }
}

function read(path: string): string {
  return unlessErrorCode(["ENOENT", "EACCES", "ESRCH"], () => readFileSync(path, "utf8")) ?? "";
}
