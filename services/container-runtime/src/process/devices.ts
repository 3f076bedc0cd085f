import { chmodSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";

/** Device files that every container has. They are bind-mounted from the node. */
export const DEVICES = ["null", "zero", "full", "random", "urandom", "tty"];

const LINKS = { fd: "/proc/self/fd", stdin: "fd/0", stdout: "fd/1", stderr: "fd/2", ptmx: "pts/ptmx" };

/** Creates the container's private /dev. Files that the pod creates there, such as a termination log, don't appear on the node. */
export function createDevDirectory(dir: string): void {
  mkdirSync(dir, { recursive: true });
  chmodSync(dir, 0o755);
  for (const name of ["pts", "shm", "mqueue"]) mkdirSync(`${dir}/${name}`);
  for (const name of DEVICES) writeFileSync(`${dir}/${name}`, "");
  for (const [name, target] of Object.entries(LINKS)) symlinkSync(target, `${dir}/${name}`);
}

/** Lists the node's device files and directories that only privileged containers get. */
export function nodeDevices(): { containerPath: string; hostPath: string }[] {
  const standard = new Set([...DEVICES, ...Object.keys(LINKS), "pts", "shm", "mqueue"]);
  return readdirSync("/dev", { withFileTypes: true })
    .filter((entry) => !standard.has(entry.name) && (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isDirectory()))
    .map((entry) => ({ containerPath: `/dev/${entry.name}`, hostPath: `/dev/${entry.name}` }));
}
