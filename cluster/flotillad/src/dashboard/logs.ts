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
import { type LogRequest, NotFoundError } from "@flotilla/dashboard-server";
import type { Cluster } from "../cluster/index.ts";

/** Reads the end of a process's or pod's log, which is a file on this host. */
export function readNodeLog(
  cluster: Cluster,
  { key, node, container, maxBytes }: LogRequest,
): string {
  const [type, namespace = "", name = ""] = key.split("/");
  const file =
    type === "process"
      ? cluster.node(node)?.logFiles(name)[0]
      : podLog(cluster.layout.node(node).podLogs, namespace, name, container);
  if (!file || !existsSync(file)) throw new NotFoundError(`${key} has not written a log yet`);
  return readTail(file, maxBytes);
}

/**
 * Returns the path of a pod's newest log file. The kubelet's log directories are named
 * NAMESPACE_NAME_UID, with a subdirectory per container and a file per restart.
 */
function podLog(
  dir: string,
  namespace: string,
  name: string,
  container: string | undefined,
): string | undefined {
  if (!existsSync(dir)) return undefined;
  const pods = readdirSync(dir).filter((pod) => pod.startsWith(`${namespace}_${name}_`));
  const files = pods.flatMap((pod) =>
    readdirSync(join(dir, pod))
      .filter((entry) => container === undefined || entry === container)
      .flatMap((entry) =>
        readdirSync(join(dir, pod, entry)).map((run) => join(dir, pod, entry, run)),
      ),
  );
  const dated: { path: string; mtimeMs: number }[] = [];
  for (const path of files) {
    const mtimeMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs;
    if (mtimeMs !== undefined) dated.push({ path, mtimeMs });
  }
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
