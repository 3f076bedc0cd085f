import { closeSync } from "node:fs";
import { makePipes, openFifo } from "./pipes.ts";

/**
 * The write ends of containers' stdin pipes, by container ID. Keeping one open prevents EOF between
 * two attached clients. Closing it sends EOF (stdinOnce).
 */
const writers = new Map<string, number>();

/**
 * Creates the pipe and returns its reading end for the container. The caller closes it after the
 * start.
 */
export function openStdin(id: string, dir: string, uid: number): number {
  makePipes([`${dir}/stdin`], uid);
  const { reader, writer } = openFifo(`${dir}/stdin`);
  writers.set(id, writer);
  return reader;
}

/** Closes the container's stdin. */
export function closeStdin(id: string): void {
  const fd = writers.get(id);
  if (fd !== undefined) closeSync(fd);
  writers.delete(id);
}
