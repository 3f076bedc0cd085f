import { UsageError } from "@flotilla/control/errors.ts";
import { type LogRequest, NotFoundError } from "@flotilla/dashboard-server";
import type { Hosts } from "../control/index.ts";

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
  if (![first, second, container].every((name) => name === "*" || NAME.test(name))) {
    throw new UsageError(`there is no log of ${key}`);
  }
  if (type === "process" && second === "kubelet") return "/var/log/flotilla/kubelet.log";
  return type === "process"
    ? `/var/log/pods/kube-system_${second}-${first}_*/*/*.log`
    : `/var/log/pods/${first}_${second}_*/${container}/*.log`;
}

/** Reads the end of a log on its host. It crosses the network, so it is limited to `BYTES`. */
export function readHostLog(hosts: Hosts, { key, node, container }: LogRequest): Promise<string> {
  return hosts
    .run(node, ["sh", "-c", SCRIPT, "sh", logFiles(key, container)])
    .catch((error: Error) => {
      throw new NotFoundError(`${key} has no log that can be read now: ${error.message}`, {
        cause: error,
      });
    });
}
