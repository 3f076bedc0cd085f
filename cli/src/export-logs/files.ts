/**
 * The files of a state directory that go into a bundle. They are listed by what they are, so a new
 * kind of file is left out by default.
 */
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { passwordsInUrls } from "./redact.ts";

const MAX_FILE_BYTES = 2 * 1024 * 1024;

const UNREADABLE = ["ENOENT", "ENOTDIR", "EACCES", "EIO"];

function filesIn(dir: string, pattern = /./): string[] {
  const names = unlessErrorCode(UNREADABLE, () => readdirSync(dir)) ?? [];
  return names
    .filter((name) => pattern.test(name))
    .sort()
    .map((name) => join(dir, name));
}

/** Logs and their rotated copies. The audit log may contain the bodies of requests. */
const LOG = /^(?!audit).*\.log(\.\d+)?$/;

/**
 * Flotilla's own containers. Any other may print a Secret that can't be redacted, such as one that
 * was deleted since.
 */
const COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
  "ingress",
  "cloud-controller-manager",
  "cloud-disk",
  "cluster-autoscaler",
  "federation",
];
/**
 * Matches the log directories of Flotilla's own containers. Except for DNS, a component's pod is
 * named after its container.
 */
const COMPONENT_LOGS = new RegExp(
  `/kube-system_((${COMPONENTS.join("|")})-[^/]+/\\2|coredns-[^/]+/kube-dns)$`,
);

/**
 * Returns the paths to export, the most important first. The nodes are found without cluster.json,
 * which may be damaged.
 */
export function exportedFiles(layout: Layout): string[] {
  const nodes = filesIn(dirname(layout.node("any").root)).map((root) =>
    layout.node(basename(root)),
  );
  const systemPods = nodes.flatMap(({ podLogs }) => filesIn(podLogs, /^kube-system_/));
  const components = systemPods
    .flatMap((pod) => filesIn(pod))
    .filter((container) => COMPONENT_LOGS.test(container));
  return [
    layout.clusterFile,
    ...filesIn(layout.logs, LOG),
    ...nodes.flatMap(({ logs, manifests, cniConf }) => [
      ...filesIn(logs, LOG),
      ...filesIn(manifests, /\.yaml$/),
      ...filesIn(cniConf),
    ]),
    ...components.flatMap((container) => filesIn(container, LOG)),
  ];
}

/**
 * Reads the last lines of a file, up to 2 MiB.
 * @throws Error if it is not a regular file, or is behind a symbolic link other than one to
 *   Docker's log of a container. A pod with a hostPath volume could otherwise get any file of the
 *   host exported
 */
export function readTail(path: string): string {
  const real = realpathSync(path);
  if (real !== path && !/\/[0-9a-f]{64}-json\.log$/.test(real)) {
    throw new Error("it is a symbolic link");
  }
  const fd = openSync(real, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stats = fstatSync(fd);
    if (!stats.isFile()) throw new Error("it is not a regular file");
    const start = Math.max(0, stats.size - MAX_FILE_BYTES);
    const buffer = Buffer.alloc(stats.size - start);
    const text = buffer.toString("utf8", 0, readSync(fd, buffer, 0, buffer.length, start));
    // A credential in a partial line wouldn't be recognized.
    return start === 0 ? text : `[earlier lines are omitted]\n${text.replace(/^.*\n?/, "")}`;
  } finally {
    closeSync(fd);
  }
}

/** Returns the credentials in a state directory that have no recognizable form. */
export function storedSecrets({ state, cloud, registriesFile }: Layout): string[] {
  const read = (file: string) =>
    unlessErrorCode(UNREADABLE, () => readFileSync(file, "utf8")) ?? "";
  const registries = read(registriesFile);
  const registryCredentials = registries.matchAll(
    /\b(?:password|auth|identity_token)"?: *["']?([^\s"',{}]+)/g,
  );
  return [
    readOptionalJson<{ token?: string }>(join(state, "dashboard.json"))?.token ?? "",
    read(join(cloud, "token")),
    ...passwordsInUrls(read(join(state, "proxies.json"))),
    ...passwordsInUrls(registries),
    ...[...registryCredentials].map(([, value = ""]) => value),
  ];
}
