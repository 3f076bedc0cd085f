import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { installPause } from "@flotilla/cri/pause.ts";
import { isAlive, type ProcessId, signal } from "@flotilla/process/proc.ts";
import { readRecord, withOwnerLabel, writeRecord } from "@flotilla/supervisor";

/** The shell's first child becomes process 1 of the new namespace. The shell itself stays outside, and prints the child's number. */
const START = '"$@" < /dev/null > /dev/null 2>&1 & echo $!';

/**
 * The process namespaces of machines (pid_namespaces(7)), because of which `ps` on a machine only lists what runs there.
 *
 * Such a namespace exists as long as its process 1, which is a tiny program that waits for ever. Owns the file
 * `<folder>/<machine>.json` with the number of this process.
 */
export class ProcessNamespaces {
  private readonly folder: string;
  private readonly enterNetwork: () => string[];

  /** @param enterNetwork the start of a command line that runs a program in the network between the machines */
  constructor(folder: string, enterNetwork: () => string[]) {
    this.folder = folder;
    this.enterNetwork = enterNetwork;
  }

  /** Returns the file of a machine's namespace, which is created if it doesn't exist. @throws Error if this fails */
  open(machine: string): string {
    const before = this.first(machine);
    return `/proc/${(before ?? this.create(machine)).pid}/ns/pid`;
  }

  /** Returns process 1 of a machine, with its number on this host. */
  first(machine: string): ProcessId | undefined {
    const record = readRecord(this.file(machine));
    return isAlive(record) ? record : undefined;
  }

  /** Ends everything that still runs in a machine's namespace. */
  remove(machine: string): void {
    signal(this.first(machine), "SIGKILL");
    rmSync(this.file(machine), { force: true });
  }

  private create(machine: string): ProcessId {
    mkdirSync(this.folder, { recursive: true });
    const pause = installPause(join(this.folder, "pause"));
    const start = ["setsid", "unshare", "--pid", "--", "sh", "-c", START, "sh", pause];
    const [program, ...args] = [...this.enterNetwork(), ...withOwnerLabel(this.file(machine)), ...start];
    const { stdout, stderr, error } = spawnSync(program!, args, { encoding: "utf8" });
    const record = Number(stdout) > 0 ? writeRecord(this.file(machine), Number(stdout), 0) : undefined;
    if (!record) throw new Error(`could not create a PID namespace for ${machine}: ${error?.message ?? stderr.trim()}`);
    return record;
  }

  private file(machine: string): string {
    return join(this.folder, `${machine}.json`);
  }
}
