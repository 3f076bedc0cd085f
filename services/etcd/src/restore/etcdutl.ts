import { errorMessage, framedTable, siBytes } from "@flotilla/base";
import { parseFlags } from "@flotilla/process/flags.ts";
import { CLUSTER_VERSION, SERVER_VERSION } from "../version.ts";
import { type RestoreDeps, readSnapshot, snapshotCommand } from "./command.ts";
import { snapshotStatus } from "./status.ts";

export interface EtcdutlDeps extends RestoreDeps {
  /** Prints to stdout. `print` prints to stderr. */
  readonly output: (text: string) => void;
}

/**
 * The first argument if the user ran `etcdctl snapshot restore` or `status`, which accept the
 * client's flags.
 */
const AS_ETCDCTL = "--as-etcdctl";
const CLIENT_FLAG = /^--(endpoints|cacert|cert|key|dial-timeout|command-timeout)(=|$)/;
/** The flags that take no value. */
const SWITCH = /^(--skip-hash-check|--mark-compacted|--help|-h)$/;

const USAGE = `Usage:
  etcdutl snapshot restore <filename> --data-dir {output dir} [options]
  etcdutl snapshot status <filename> [-w simple|json|table]
  etcdutl version
`;

/**
 * Separates the words from the flags, which may come before, between or after them. Each flag is
 * returned as one argument.
 */
function split(argv: readonly string[]): { words: string[]; flags: string[] } {
  const words: string[] = [];
  const flags: string[] = [];
  const args = argv.values();
  for (const arg of args) {
    if (!arg.startsWith("-")) {
      words.push(arg);
    } else {
      flags.push(arg.includes("=") || SWITCH.test(arg) ? arg : `${arg}=${args.next().value ?? ""}`);
    }
  }
  return { words, flags };
}

function statusText(files: readonly string[], flags: readonly string[]): string {
  const [file] = files;
  if (file === undefined || files.length > 1) {
    throw new Error("snapshot status requires exactly one argument");
  }

  const specs = {
    "write-out": {
      type: "string",
      default: "simple",
      oneOf: ["simple", "json", "table"],
      help: "output format",
    },
  } as const;
  const long = flags.map((flag) => flag.replace(/^-w=/, "--write-out="));
  const format = parseFlags(specs, long)["write-out"];

  const status = snapshotStatus(readSnapshot(file));
  if (format === "json") return `${JSON.stringify(status)}\n`;

  const row = [
    status.hash.toString(16),
    String(status.revision),
    String(status.totalKey),
    siBytes(status.totalSize),
  ];
  return format === "table"
    ? framedTable(["HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"], [row])
    : `${row.join(", ")}\n`;
}

/**
 * Runs one command line of etcdutl. Snapshots have upstream's format, but data directories don't,
 * so upstream's etcdutl can't restore one for this etcd. Resolves to the exit code.
 */
export async function runEtcdutl(argv: readonly string[], deps: EtcdutlDeps): Promise<number> {
  const isEtcdctl = argv[0] === AS_ETCDCTL;
  const { words, flags: allFlags } = split(argv.slice(isEtcdctl ? 1 : 0));
  const flags = allFlags.filter((flag) => !(isEtcdctl && CLIENT_FLAG.test(flag)));
  const command = words.slice(0, 2).join(" ");
  if (command === "snapshot restore") return snapshotCommand([...words.slice(1), ...flags], deps);
  try {
    if (command === "snapshot status") {
      deps.output(statusText(words.slice(2), flags));
    } else if (command === "version") {
      deps.output(
        `etcdutl version: ${SERVER_VERSION}\nAPI version: ${CLUSTER_VERSION.slice(0, -2)}\n`,
      );
    } else if (["", "help", "snapshot"].includes(command)) {
      deps.output(USAGE);
    } else {
      throw new Error(`unknown command "${command}" for "etcdutl"\n${USAGE.trimEnd()}`);
    }
    return 0;
  } catch (error) {
    deps.print(`Error: ${errorMessage(error)}\n`);
    return 1;
  }
}
