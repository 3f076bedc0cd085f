import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { UsageError } from "@flotilla/control/errors.ts";
import { linesUntil } from "@flotilla/dashboard-server";
import { NotFoundError, type RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import type { Key, LiveTable } from "@flotilla/recording";
import { CRI_PREFIX } from "@flotilla/supervisor";
import type { DashboardDaemon } from "./daemon.ts";

const LINES = 200;
const MAX_LINES = 10_000;
const MAX_READ_BYTES = 1024 * 1024;
/** Kubelets rotate logs at 10 MiB. */
const MAX_HISTORY_BYTES = 12 * 1024 * 1024;

/**
 * Serves the last log lines of a process or pod. Logs are files on this host, so no API server is
 * needed.
 */
export function logHandlers(
  daemon: DashboardDaemon,
  live: LiveTable,
): Record<"GET logs" | "GET lines", RouteHandler> {
  const fileOf = (query: URLSearchParams): string => {
    const key = query.get("key") ?? "";
    const [type, first = "", second = ""] = key.split("/");
    const file =
      type === "process"
        ? daemon.cluster().node(first)?.logFiles(second)[0]
        : podLog(daemon, live, first, second, query.get("container"));
    if (!file || !existsSync(file)) throw new NotFoundError(`${key} has not written a log yet`);
    return file;
  };

  return {
    "GET logs": async (query) => {
      const lines = Number(query.get("lines") ?? LINES);
      if (!Number.isInteger(lines) || lines < 1 || lines > MAX_LINES)
        throw new UsageError(`lines: use a number from 1 to ${MAX_LINES}`);
      const text = readTail(fileOf(query), MAX_READ_BYTES).replace(CRI_PREFIX, "");
      return text
        .split("\n")
        .slice(-lines - 1)
        .join("\n");
    },
    "GET lines": async (query) => {
      const until = Number(query.get("until") ?? Number.POSITIVE_INFINITY);
      if (Number.isNaN(until)) throw new UsageError("until: use a time in Unix milliseconds");
      return linesUntil(
        readTail(fileOf(query), query.has("until") ? MAX_HISTORY_BYTES : MAX_READ_BYTES),
        until,
        LINES,
      );
    },
  };
}

/**
 * The kubelet's log directories are named NAMESPACE_NAME_UID, with a subdirectory per container and
 * a file per restart.
 */
function podLog(
  daemon: DashboardDaemon,
  live: LiveTable,
  namespace: string,
  name: string,
  container: string | null,
): string | undefined {
  const key: Key<"pod"> = `pod/${namespace}/${name}`;
  const node = live.get(key)?.node;
  const dir = node && daemon.cluster().layout.node(node).podLogs;
  if (!dir || !existsSync(dir)) return undefined;
  const pods = readdirSync(dir).filter((pod) => pod.startsWith(`${namespace}_${name}_`));
  const files = pods.flatMap((pod) =>
    readdirSync(join(dir, pod))
      .filter((entry) => container === null || entry === container)
      .flatMap((entry) =>
        readdirSync(join(dir, pod, entry)).map((run) => join(dir, pod, entry, run)),
      ),
  );
  const dated = files.flatMap((path) => {
    const mtimeMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs;
    return mtimeMs === undefined ? [] : [{ path, mtimeMs }];
  });
  return dated.sort((a, b) => b.mtimeMs - a.mtimeMs)[0]?.path;
}

function readTail(file: string, bytesMax: number): string {
  const fd = openSync(file, "r");
  try {
    const { size } = fstatSync(fd);
    const bytes = Buffer.alloc(Math.min(size, bytesMax));
    const length = readSync(fd, bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString("utf8", 0, length);
  } finally {
    closeSync(fd);
  }
}
