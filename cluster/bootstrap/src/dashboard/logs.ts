import { UsageError } from "@flotilla/control/errors.ts";
import { linesUntil } from "@flotilla/dashboard-server";
import { NotFoundError, type RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import type { Hosts } from "../control/index.ts";

const LINES = 200;
const BYTES = 400_000;
const NAME = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/** Prints the tail of the newest file that matches a glob. */
const SCRIPT = `file=$(ls -t $1 2>/dev/null | head -n 1); [ "$file" ] && exec tail -c ${BYTES} "$file"`;

/**
 * Returns a glob for the log files of a process or pod on its host.
 * @throws UsageError if a name is invalid
 */
export function logFiles(key: string, container = "*"): string {
  const [type, first = "", second = ""] = key.split("/");
  // The names are interpolated into a path in a shell command.
  if (![first, second, container].every((name) => name === "*" || NAME.test(name)))
    throw new UsageError(`there is no log of ${key}`);
  if (type === "process" && second === "kubelet") return "/var/log/flotilla/kubelet.log";
  return type === "process"
    ? `/var/log/pods/kube-system_${second}-${first}_*/*/*.log`
    : `/var/log/pods/${first}_${second}_*/${container}/*.log`;
}

/**
 * Reads logs on the hosts themselves.
 * @param nodeOf returns the node of a pod
 */
export function hostLogs(
  hosts: Hosts,
  nodeOf: (pod: string) => string | undefined,
): Record<"GET logs" | "GET lines", RouteHandler> {
  const read = async (query: URLSearchParams, until: number) => {
    const key = query.get("key") ?? "";
    const files = logFiles(key, query.get("container") ?? undefined);
    const host = key.startsWith("process/") ? key.split("/")[1] : nodeOf(key);
    if (!host) throw new NotFoundError(`${key} is on no host`);
    const text = await hosts.run(host, ["sh", "-c", SCRIPT, "sh", files]).catch((error) => {
      throw new NotFoundError(
        `${key} has no log that can be read now: ${(error as Error).message}`,
        { cause: error },
      );
    });
    return linesUntil(text, until, LINES);
  };
  return {
    "GET logs": async (query) =>
      (await read(query, Number.POSITIVE_INFINITY)).map(({ text }) => text).join("\n"),
    "GET lines": (query) => read(query, Number(query.get("until") ?? Number.POSITIVE_INFINITY)),
  };
}
