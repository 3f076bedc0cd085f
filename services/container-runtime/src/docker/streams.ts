import { readFileSync } from "node:fs";
import { type Duplex, PassThrough, Writable } from "node:stream";
import { hasErrorCode } from "@flotilla/base";
import { criErrors, LAST_OUTPUT_MS, type Session, type StreamOptions } from "@flotilla/cri";
import type { ExecSyncResponse } from "@flotilla/cri/messages.ts";
import { readStat } from "@flotilla/process/proc.ts";
import type Docker from "dockerode";
import { daemon, getHttpStatus } from "./api.ts";
import type { DockerContext } from "./context.ts";

const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;
const HEADER_BYTES = 8;

/**
 * Splits Docker's output into stdout and stderr (Docker API: attach), and ends both together with
 * the source. The output consists of frames:
 *
 *   byte 0    stream: 1 is stdout, 2 is stderr
 *   byte 1-3  zero
 *   byte 4-7  length of the data, big-endian
 *   byte 8…   data
 */
export function demultiplex(
  source: Duplex,
  stdout: Writable | undefined,
  stderr: Writable | undefined,
): void {
  let pending: Buffer = Buffer.alloc(0);
  source.on("data", (chunk: Buffer) => {
    pending = pending.length > 0 ? Buffer.concat([pending, chunk]) : chunk;
    while (pending.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + pending.readUInt32BE(4);
      if (pending.length < end) break;
      const sink = pending[0] === 2 ? stderr : stdout;
      if (sink && !sink.write(pending.subarray(HEADER_BYTES, end))) {
        source.pause();
        sink.once("drain", () => source.resume());
      }
      pending = pending.subarray(end);
    }
  });
  const end = () => {
    stdout?.end();
    stderr?.end();
  };
  source.once("end", end);
  source.once("close", end);
  source.once("error", end);
}

function outputs(
  source: Duplex,
  options: StreamOptions,
): { stdout: PassThrough | undefined; stderr: PassThrough | undefined } {
  const stdout = options.stdout ? new PassThrough() : undefined;
  const stderr = options.stderr && !options.tty ? new PassThrough() : undefined;
  if (!options.tty) {
    demultiplex(source, stdout, stderr);
  } else if (stdout) {
    source.pipe(stdout);
  } else {
    source.resume();
  }
  source.once("close", () => stdout?.end());
  return { stdout, stderr };
}

function waitForEnd(source: Duplex): Promise<void> {
  return new Promise((resolve) => {
    for (const event of ["end", "close", "error"]) source.once(event, () => resolve());
  });
}

async function startExec(
  context: DockerContext,
  id: string,
  command: string[],
  options: StreamOptions,
) {
  const exec = await daemon(
    "exec failed",
    context.docker.getContainer(id).exec({
      Cmd: command,
      AttachStdin: options.stdin,
      AttachStdout: options.stdout,
      AttachStderr: options.stderr,
      Tty: options.tty,
    }),
  );
  const source: Duplex = await daemon(
    "exec failed",
    exec.start({ hijack: true, stdin: true, Tty: options.tty } as Docker.ExecStartOptions),
  );
  source.on("error", () => {}); // an error also ends the stream
  return { exec, source };
}

/**
 * Kills the process of an exec, because Docker has no API for this. Never rejects.
 */
async function killExec({ log }: DockerContext, exec: Docker.Exec): Promise<void> {
  try {
    const { Running, Pid, ContainerID } = await exec.inspect();
    if (Running && Pid && isInContainer(Pid, ContainerID)) process.kill(Pid, "SIGKILL");
  } catch (error) {
    const isGone = getHttpStatus(error) === 404 || hasErrorCode(error, "ENOENT", "ESRCH");
    if (!isGone) log.warn("could not kill the process of an exec", { error });
  }
}

/**
 * Returns whether a PID reported by the daemon belongs to this container locally too. If the daemon
 * runs on another host, in a VM or in another PID namespace, the same PID may be any process of the
 * user.
 */
function isInContainer(pid: number, containerId: string): boolean {
  const hasOwnProc = readStat("self")?.pid === process.pid;
  return hasOwnProc && readFileSync(`/proc/${pid}/cgroup`, "utf8").includes(containerId);
}

export async function execSession(
  context: DockerContext,
  id: string,
  options: StreamOptions & { command: string[] },
): Promise<Session> {
  const { exec, source } = await startExec(context, id, options.command, options);
  const done = waitForEnd(source).then(async () => (await exec.inspect()).ExitCode ?? 0);
  return {
    ...outputs(source, options),
    stdin: options.stdin ? source : undefined,
    // This fails if the command has just exited, and only affects the layout.
    resize: (columns, rows) => void exec.resize({ w: columns, h: rows }).catch(() => {}),
    done,
    abandon: () => {
      source.destroy();
      void killExec(context, exec);
    },
  };
}

export async function execSync(
  context: DockerContext,
  id: string,
  command: string[],
  timeoutSeconds: number,
): Promise<ExecSyncResponse> {
  const options = { stdin: false, stdout: true, stderr: true, tty: false };

  let timedOut = false;
  let end = () => {};
  const expire = () => {
    timedOut = true;
    end();
  };
  // A busy daemon may take longer than this just to start the command, which is then killed
  // immediately.
  const timer =
    timeoutSeconds > 0 ? context.clock.setTimeout(expire, timeoutSeconds * 1000) : undefined;

  const { exec, source } = await startExec(context, id, command, options).catch((error) => {
    timer?.cancel();
    throw error;
  });
  const { stdout, stderr } = outputs(source, options);
  const collected = [collect(stdout), collect(stderr)] as const;

  end = () => {
    void killExec(context, exec);
    source.destroy();
  };
  if (timedOut) end();

  await waitForEnd(source);
  timer?.cancel();
  if (timedOut) throw criErrors.timeout(`command ${JSON.stringify(command)}`, timeoutSeconds);

  const [out, err] = await Promise.all(collected);
  return { stdout: out, stderr: err, exitCode: (await exec.inspect()).ExitCode ?? 0 };
}

async function collect(source: PassThrough | undefined): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of source ?? []) {
    if (size < MAX_OUTPUT_BYTES) {
      chunks.push((chunk as Buffer).subarray(0, MAX_OUTPUT_BYTES - size));
    }
    size += (chunk as Buffer).length;
  }
  return Buffer.concat(chunks);
}

/**
 * Returns the stream for a client's stdin. EOF closes the container's stdin only if `stdinOnce` is
 * set. Otherwise Docker closes the whole session, so the EOF is delayed to give the container time
 * to respond.
 */
function createStdin({ clock }: DockerContext, source: Duplex, stdinOnce: boolean): Writable {
  if (stdinOnce) return source;
  const input = new Writable({
    write: (chunk, _encoding, done) => void source.write(chunk, () => done()),
  });
  return input.on("finish", () => clock.setTimeout(() => source.end(), LAST_OUTPUT_MS));
}

export async function attachSession(
  context: DockerContext,
  id: string,
  options: StreamOptions & { stdinOnce: boolean },
): Promise<Session> {
  const container = context.docker.getContainer(id);
  const source = (await daemon(
    "attach failed",
    container.attach({
      stream: true,
      hijack: true,
      stdin: options.stdin,
      stdout: options.stdout,
      stderr: options.stderr,
    }),
  )) as Duplex;
  source.on("error", () => {});

  // Docker also attaches to an exited container, and that stream would never end. After this error
  // kubectl prints the logs instead.
  const { State } = await daemon("attach failed", container.inspect());
  if (!State.Running) {
    source.destroy();
    throw criErrors.wrongState(id, State.Status, "running");
  }

  return {
    ...outputs(source, options),
    stdin: options.stdin ? createStdin(context, source, options.stdinOnce) : undefined,
    // This fails if the container has just exited, and only affects the layout.
    resize: (columns, rows) => void container.resize({ w: columns, h: rows }).catch(() => {}),
    done: waitForEnd(source).then(() => 0),
    abandon: () => source.destroy(),
  };
}
