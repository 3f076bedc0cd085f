import { closeSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { zip } from "@flotilla/base";
import { inputPipe, makePipes, openFifo, readerOf, writerOf } from "./pipes.ts";

const NAMES = ["stdin", "stdout", "stderr"] as const;
type Name = (typeof NAMES)[number];

/** The pipes between the runtime and an exec'd command. */
export interface CommandStreams extends Partial<Record<Name, Socket>> {
  /** What the command gets as its descriptors 0, 1 and 2. */
  descriptors: (number | "ignore")[];
  /** Closes our copies of the command's pipe ends. Call it once the command is running, or its output would never reach EOF. */
  release(): void;
  /** Resolves when the command's output has ended. */
  ended: Promise<unknown>;
}

/**
 * @param prefix a unique path prefix for the short-lived FIFO names
 * @param uid the command's user
 */
export async function openStreams(prefix: string, requested: Partial<Record<Name, boolean>>, uid: number): Promise<CommandStreams> {
  const names = (["stdout", "stderr"] as const).filter((name) => requested[name]);
  const paths = names.map((name) => `${prefix}.${name}`);
  const childFds: Partial<Record<Name, number>> = {};
  const parentEnds: Partial<Record<Name, Socket>> = {};
  if (requested.stdin) {
    const { reader, writer } = await inputPipe(uid);
    childFds.stdin = reader;
    parentEnds.stdin = writerOf(writer);
  }
  if (paths.length > 0) await makePipes(paths, uid);
  for (const [name, path] of zip(names, paths)) {
    const { reader, writer } = openFifo(path);
    childFds[name] = writer;
    parentEnds[name] = readerOf(reader);
    rmSync(path);
  }
  for (const stream of Object.values(parentEnds)) stream.on("error", () => {}); // the command may exit without reading all input
  const outputs = [parentEnds.stdout, parentEnds.stderr].filter((stream) => stream !== undefined);
  return {
    ...parentEnds,
    descriptors: NAMES.map((name) => childFds[name] ?? "ignore"),
    release: () => Object.values(childFds).forEach(closeSync),
    ended: Promise.all(outputs.map((stream) => new Promise<void>((resolve) => stream.once("close", () => resolve())))),
  };
}
