import { closeSync, createWriteStream, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { PassThrough } from "node:stream";
import { sleep, waitFor } from "@flotilla/base";
import { LAST_OUTPUT_MS, type Session, type StreamOptions } from "@flotilla/cri";
import { resizeTerminal } from "@flotilla/cri/terminal.ts";
import { readStat } from "@flotilla/process/proc.ts";
import type { Containers } from "./containers.ts";
import { type ProcessContext, requireContainer } from "./context.ts";
import { closeStdin } from "./stdin.ts";
import { resizeRelay } from "./terminal.ts";

const POLL_INTERVAL_MS = 25;
const CHUNK_BYTES = 64 * 1024;

/**
 * Attaches to a running container: tails its raw output and writes input to its stdin FIFO. EOF
 * from the client closes the container's stdin if `stdinOnce` is set and it has no terminal, and
 * otherwise ends the session.
 */
export async function attachSession(
  context: ProcessContext,
  containers: Containers,
  id: string,
  options: StreamOptions,
): Promise<Session> {
  const record = requireContainer(context, id);
  const { main, relay } = containers.processes(record);
  const dir = context.containerStore.path(record.id);

  let abandoned = false;
  const ended = () => abandoned || containers.refresh(record).phase.kind !== "running";

  const followers: Promise<void>[] = [];
  const follow = (name: string) => {
    const out = new PassThrough();
    followers.push(followFile(context, `${dir}/${name}`, out, ended));
    return out;
  };
  const stdout = options.stdout ? follow("stdout") : undefined;
  const stderr = options.stderr && !record.config.tty ? follow("stderr") : undefined;

  const stdin =
    options.stdin && existsSync(`${dir}/stdin`)
      ? createWriteStream(`${dir}/stdin`, { flags: "a" })
      : undefined;
  stdin?.on("error", () => {}); // the container may close its end
  stdin?.on("close", () => {
    if (record.config.stdinOnce && !relay) {
      closeStdin(record.id);
    } else {
      context.clock.setTimeout(() => (abandoned = true), LAST_OUTPUT_MS);
    }
  });

  const done = Promise.all(followers.length > 0 ? followers : [waitForExit(context, ended)]).then(
    () => (record.phase.kind === "exited" ? record.phase.exit_code : 0),
  );
  return {
    stdin,
    stdout,
    stderr,
    resize: (columns, rows) =>
      relay
        ? resizeRelay(context, relay, columns, rows)
        : void resize(context, main.pid, columns, rows),
    done: done.then(() => 0),
    abandon: () => {
      abandoned = true;
      stdin?.end();
    },
  };
}

/**
 * Changes the size of a plain container's terminal. It belongs to script(1), which is the parent of
 * the main process.
 */
async function resize(
  context: ProcessContext,
  main: number,
  columns: number,
  rows: number,
): Promise<void> {
  const parent = readStat(main)?.ppid;
  if (parent) await resizeTerminal(context.clock, parent, columns, rows);
}

async function waitForExit(context: ProcessContext, ended: () => boolean): Promise<void> {
  await waitFor(context.clock, { intervalMs: POLL_INTERVAL_MS }, ended);
}

async function followFile(
  context: ProcessContext,
  path: string,
  out: PassThrough,
  ended: () => boolean,
): Promise<void> {
  const fd = openSync(path, "r");
  try {
    let offset = fstatSync(fd).size;
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (;;) {
      const last = ended();
      for (
        let size: number;
        (size = readSync(fd, buffer, 0, buffer.length, offset)) > 0;
        offset += size
      ) {
        if (!out.write(Buffer.from(buffer.subarray(0, size)))) {
          await new Promise((resolve) => out.once("drain", resolve));
        }
      }
      if (last) break;
      await sleep(context.clock, POLL_INTERVAL_MS);
    }
  } finally {
    closeSync(fd);
    out.end();
  }
}
