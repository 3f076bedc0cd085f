import type { RestorePolicy } from "./control.ts";

export interface UndoConfig {
  /** Whether snapshots are restored without first saving the cluster. */
  discard: boolean;
  /** The command that runs the CLI for this cluster, such as "flotilla --name test". */
  program: string;
}

/**
 * Tells the user about the snapshots that undo a command's restores. Any of them may have the
 * user's work, so it deletes none.
 */
export class UndoSnapshots implements RestorePolicy {
  readonly discard: boolean;
  private readonly program: string;
  private readonly print: (text: string) => void;
  private readonly names: string[] = [];

  constructor({ discard, program }: UndoConfig, print: (text: string) => void) {
    this.discard = discard;
    this.program = program;
    this.print = print;
  }

  onSaved(name: string): void {
    this.names.push(name);
    this.print(
      `Saved what the restore replaces. Bring it back with: ${this.program} snapshot restore ${name}\n`,
    );
  }

  printSummary(): void {
    const { names, program } = this;
    if (names.length === 0) return;

    this.print(
      `To return to the cluster from before the first restore: ${program} snapshot restore ${names[0]}\n`,
    );
    this.print(
      `If you need nothing that was replaced, free the space with: ${program} snapshot rm ${names.join(" ")}\n`,
    );
  }
}
