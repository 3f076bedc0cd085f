import { readFileSync, realpathSync, writeSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { SpecError } from "@flotilla/cluster-spec";
import { type FlagSpecs, runMain, setSessionPriority } from "@flotilla/process";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { flagsFromEnvironment } from "@flotilla/process/env-flags.ts";
import { claimDirectory } from "@flotilla/process/owned-directory.ts";
import { checkHost, createFlotillad, deleteCluster } from "./app.ts";
import { persistProxies } from "./config/index.ts";
import { formatReport } from "./doctor/index.ts";

/** Delay before exiting, so that the response to the last RPC still reaches the CLI. */
const EXIT_DELAY_MS = 50;
/**
 * The nice value of flotillad. flotillad uses little CPU, but must inject faults and restart
 * components promptly even on a loaded host.
 */
const NICE = -10;
const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

const FLAGS = {
  "state-dir": { type: "string", default: "", help: "the cluster's directory" },
  remove: {
    type: "bool",
    default: false,
    help: "delete the cluster with its data and exit, as `flotilla down` does",
  },
  doctor: {
    type: "string",
    oneOf: ["text", "json"],
    help: "check this host for the ClusterRequest on stdin (JSON), print the findings in this format and exit, as `flotilla doctor` does",
  },
  "dist-dir": {
    type: "string",
    default: dirname(fileURLToPath(import.meta.url)),
    help: "the directory of the components' bundles",
  },
  "cni-bin-dir": {
    type: "string",
    default: "/usr/lib/cni:/opt/cni/bin",
    help: "the directories of the CNI plugins, separated by colons",
  },
  "docker-endpoint": {
    type: "string",
    default: "unix:///var/run/docker.sock",
    help: "with --remove: the Docker endpoint, if the cluster's is unknown",
  },
  "docker-config": {
    type: "string",
    default: "",
    help: "the file in which `docker login` keeps credentials; default: in HOME",
  },
  "bind-address": {
    type: "string",
    default: "127.0.0.1",
    help: "where the API, the dashboard and the port for Services listen; in a container 0.0.0.0, since Docker forwards published ports to the container's own address",
  },
  "dashboard-port": {
    type: "int",
    default: 0,
    help: "the dashboard's port; 0 means the first free one from 7070 on",
  },
  "dashboard-url": {
    type: "string",
    default: "",
    help: "the dashboard's external URL behind a proxy, such as https://cluster.example.com; default: http://127.0.0.1:PORT",
  },
  "dashboard-token-file": {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the token that opens the dashboard; default: a random one, which is kept in the cluster's directory",
  },
  "compose-cluster": {
    type: "string",
    default: "",
    help: "the name of the cluster whose nodes are containers next to this one (docker-compose.yml); those of any other are namespaces",
  },
  "compose-api-port": {
    type: "int",
    default: 0,
    help: "the port that Compose publishes for the API of that cluster",
  },
} as const satisfies FlagSpecs;

/** Appends the system directories to PATH, since Debian's users lack /usr/sbin, where nft is. */
const searchPath = (path: string): string =>
  [...new Set([...path.split(":"), ...SYSTEM_PATH.split(":")])].filter(Boolean).join(":");

/**
 * Adds the flags from environment variables to the arguments. The container image sets flags
 * through variables such as FLOTILLAD_BIND_ADDRESS, because `flotilla` starts flotillad there too.
 */
const withEnvironment = (argv: readonly string[]): string[] => [
  ...flagsFromEnvironment(FLAGS, "FLOTILLAD", process.env, argv),
  ...argv,
];

await runMain(
  "flotillad",
  "Keeps the nodes of one Flotilla cluster running and serves flotilla.control.v1 on <state-dir>/run/control.sock.",
  FLAGS,
  async (flags, deps) => {
    if (!flags["state-dir"].startsWith("/")) {
      throw new Error("--state-dir must be an absolute path");
    }
    const isRoot = process.getuid?.() === 0;
    const install = {
      node: process.execPath,
      dist: flags["dist-dir"],
      path: searchPath(process.env.PATH ?? ""),
    };
    process.env.PATH = install.path;

    if (flags.doctor) {
      const config = {
        stateDir: flags["state-dir"],
        install,
        isRoot,
        bindAddress: flags["bind-address"],
        hasContainerNodes: flags["compose-cluster"] === basename(flags["state-dir"]),
      };
      const findings = await checkHost(config, JSON.parse(await text(process.stdin))).catch(
        (error) => {
          if (!(error instanceof SpecError)) throw error;
          writeSync(2, error.message);
          process.exit(2);
        },
      );

      writeSync(1, formatReport(findings, flags.doctor === "json" ? "json" : "text"));
      process.exit(findings.some(({ status }) => status === "error") ? 1 : 0);
    }

    const stateDir = realpathSync(flags["state-dir"]);
    if (flags.remove) {
      await deleteCluster(deps, { stateDir, dockerEndpoint: flags["docker-endpoint"], isRoot });
      process.exit(0);
    }

    claimDirectory(stateDir, CLUSTER_DIRECTORY);
    setSessionPriority(NICE);

    return createFlotillad(
      {
        ...deps,
        exit: () =>
          void deps.clock.setTimeout(() => process.kill(process.pid, "SIGTERM"), EXIT_DELAY_MS),
      },
      {
        stateDir,
        install,
        cniBinDir: flags["cni-bin-dir"],
        dockerConfig:
          flags["docker-config"] || join(process.env.HOME ?? "/root", ".docker/config.json"),
        proxies: persistProxies(join(stateDir, "proxies.json"), process.env),
        bindAddress: flags["bind-address"],
        dashboardPort: flags["dashboard-port"],
        dashboardUrl: flags["dashboard-url"],
        dashboardToken: flags["dashboard-token-file"]
          ? readFileSync(flags["dashboard-token-file"], "utf8").trim()
          : "",
        hasContainerNodes: flags["compose-cluster"] === basename(stateDir),
        composeApiPort: flags["compose-api-port"],
        isRoot,
        command: [
          process.execPath,
          ...process.execArgv,
          ...process.argv.slice(1, 2),
          ...withEnvironment(process.argv.slice(2)),
        ],
      },
    );
  },
  withEnvironment,
);
