import { closeSync } from "node:fs";
import type { Socket } from "node:net";
import { anonymousPipe, createPipeReader, createPipeWriter } from "./pipes.ts";

const NAMES = ["stdin", "stdout", "stderr"] as const;
type Name = (typeof NAMES)[number];

/** The pipes between the runtime and an exec'd command. */
export interface CommandStreams extends Partial<Record<Name, Socket>> {
  /** What the command gets as its descriptors 0, 1 and 2. */
  descriptors: (number | undefined)[];
  /**
   * Closes our copies of the command's pipe ends. Call it once the command is running, or its
   * output would never reach EOF.
   */
  release(): void;
  /** Resolves when the command's output has ended. */
  ended: Promise<unknown>;
}

/**
 * Opens the pipes for a command's standard streams.
 * @param uid the command's user
 */
export function openStreams(
  requested: Partial<Record<Name, boolean>>,
  uid: number,
): CommandStreams {
  const childFds: Partial<Record<Name, number>> = {};
  const parentEnds: Partial<Record<Name, Socket>> = {};
  for (const name of NAMES.filter((name) => requested[name])) {
    const { reader, writer } = anonymousPipe(uid);
    childFds[name] = name === "stdin" ? reader : writer;
    parentEnds[name] = name === "stdin" ? createPipeWriter(writer) : createPipeReader(reader);
  }
  // The command may exit without reading all input.
  for (const stream of Object.values(parentEnds)) stream.on("error", () => {});
  const outputs = [parentEnds.stdout, parentEnds.stderr].filter((stream) => stream !== undefined);
  return {
    ...parentEnds,
    descriptors: NAMES.map((name) => childFds[name]),
    release: () => Object.values(childFds).forEach(closeSync),
    ended: Promise.all(
      outputs.map(
        (stream) => new Promise<void>((resolve) => stream.once("close", () => resolve())),
      ),
    ),
  };
}
