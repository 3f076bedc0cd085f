import { isNonEmpty, type NonEmpty } from "@flotilla/base";
import { patchContainer } from "../../diagnoses/patches.ts";
import type { Weakness } from "../../model/data-store.ts";
import { type Detector, UntestableError } from "../detector.ts";
import { findInstance, Server, type Setting } from "../server.ts";
import type { System } from "./system.ts";

const PORT = 6379;
const SENTINEL_PORT = 26379;
const PASSWORD_VARIABLES = ["REDIS_PASSWORD", "VALKEY_PASSWORD", "REDISCLI_AUTH"];
/** Sentinel's default for down-after-milliseconds. */
const DOWN_AFTER_MS = 30_000;
const IMAGE = /^(redis|valkey)(-sentinel|-cluster|-stack|-stack-server)?$/;
const PROGRAM = /\b(redis|valkey)-(server|sentinel)\b/;

/** See https://redis.io/docs/latest/operate/oss_and_stack/management/replication/. */
function describeReplication({ configuration }: Server): Weakness {
  const limit = /min-(replicas|slaves)-to-write\s+"?[1-9]/.test(configuration)
    ? "Your min-replicas-to-write already limits the loss to about min-replicas-max-lag."
    : "Set min-replicas-to-write and min-replicas-max-lag, which limit the loss to a few seconds.";
  return {
    place: "primary",
    text: "Redis acknowledges a write before any replica has it, which no setting prevents",
    advice: `${limit} To lose less, let clients confirm their writes with WAIT.`,
  };
}

export const isSentinel = (server: Server): boolean =>
  (IMAGE.test(server.imageName) || PROGRAM.test(server.commandLine)) &&
  (server.declaredPorts.includes(SENTINEL_PORT) ||
    /sentinel/.test(`${server.container.name} ${server.imageName}`) ||
    /--sentinel\b|^\S+-sentinel\b/.test(server.commandLine));

/** Detects Redis, including Bitnami's charts, the chart redis-ha and Spotahome's operator. */
export const redis: System = {
  name: "redis",
  title: "Redis",
  image: IMAGE,
  program: PROGRAM,
  port: PORT,
  propose(servers, detector) {
    const [server] = servers;
    const { imageName, configuration } = server;
    if (imageName.endsWith("-cluster") || /cluster-enabled\s+"?yes/.test(configuration)) {
      throw new UntestableError("the client doesn't support Redis Cluster");
    }
    if (/_TLS_ENABLED=(yes|true)|tls-port\s+"?[1-9]/.test(configuration)) {
      throw new UntestableError("the server uses TLS");
    }

    // redis-ha calls it AUTH.
    const setting = server.setting(...PASSWORD_VARIABLES, "AUTH");
    const password = detector.findPassword(server, setting);
    const port = detector.findPort(server, PORT);

    const sentinels = findSentinels(servers);
    if (!isNonEmpty(sentinels)) {
      const route = detector.findPrimary(servers, port);
      return {
        client: { redis: { host: route.service, port: route.port, password } },
        primary: route.endpoints.length === 1 ? { service: route.service } : undefined,
        weaknesses: findUnsyncedWrites(server, detector),
      };
    }

    if (password && !setting) {
      throw new UntestableError(
        "no variable of the server has the password, with which redis-cli could ask for its role",
      );
    }

    const { host, sentinel, failoverSeconds } = proposeSentinel(sentinels, detector);
    const primary = {
      container: server.container.name,
      command: ["sh", "-c", roleCommand(server, port, setting)],
    };
    return {
      client: { singlePrimary: true, redis: { host, password, sentinel } },
      primary,
      failoverSeconds,
      weaknesses: [describeReplication(server)],
    };
  },
};

/** See https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/. */
function findUnsyncedWrites(server: Server, { workload }: Detector): Weakness[] {
  const { configuration, container } = server;
  const hasLog = /\bappendonly\s+["']?yes/.test(configuration);
  if (hasLog && /\bappendfsync\s+["']?always/.test(configuration)) return [];

  // The entrypoint of the official images passes options on to the server.
  const { command, args = [], image = "" } = container;
  const takesOptions = command ? PROGRAM.test(command[0] ?? "") : !image.includes("bitnami");
  // The patch has to repeat the other arguments, and reports show it.
  const hasPassword = /(pass|auth|user)\s+(?!\$\()/.test(args.join(" "));
  const options = ["--appendonly", "yes", "--appendfsync", "always"];
  const patch = patchContainer(workload, container, { args: [...args, ...options] });
  return [
    {
      place: hasLog ? "pageCache" : "process",
      text: `the manifests don't set ${hasLog ? "appendfsync always" : "appendonly yes"}, and the default permits that`,
      advice:
        "Set appendonly yes and appendfsync always, so that each write waits for the disk. If it is only a cache, accept the loss.",
      cure:
        takesOptions && !hasPassword
          ? { change: "appendonly yes and appendfsync always", patches: [patch] }
          : undefined,
    },
  ];
}

/**
 * Returns the Sentinels that monitor these servers. They are either sidecars, or separate pods with
 * the label of the same release or custom resource.
 */
function findSentinels([{ pod, inventory }]: NonEmpty<Server>): Server[] {
  const sidecars = Server.allOf(pod, inventory).filter(isSentinel);
  if (sidecars.length > 0) return sidecars;
  const all = inventory.pods.flatMap((other) => Server.allOf(other, inventory)).filter(isSentinel);
  const own = all.filter(
    (sentinel) =>
      findInstance(pod) !== undefined && findInstance(sentinel.pod) === findInstance(pod),
  );
  const [unrelated] = all.filter(
    (sentinel) => findInstance(sentinel.pod) === undefined || findInstance(pod) === undefined,
  );
  if (own.length === 0 && unrelated) {
    throw new UntestableError(
      `no label such as app.kubernetes.io/instance tells whether the Sentinel ${unrelated.pod.metadata.name} monitors these servers`,
    );
  }
  return own;
}

function proposeSentinel([sentinel]: NonEmpty<Server>, detector: Detector) {
  const { configuration } = sentinel;
  const { service, port } = detector.findRoute(
    sentinel.routesTo(detector.findPort(sentinel, SENTINEL_PORT)),
    "the Sentinels",
  );

  const configured =
    sentinel.value("REDIS_MASTER_SET", "MASTER_GROUP_NAME") ??
    /sentinel (?:monitor|down-after-milliseconds) ([-\w.]+) /.exec(configuration)?.[1];
  const masterName = configured ?? "mymaster";
  if (!configured) detector.notes.push(`They ask Sentinel for the usual name ${masterName}.`);

  const setting = sentinel.setting(
    "REDIS_SENTINEL_PASSWORD",
    "SENTINELAUTH",
    ...PASSWORD_VARIABLES,
  );
  const password = setting && detector.refer("Sentinel password", setting);

  const downAfterMs = Number(
    /down-after-milliseconds \S+ (\d+)/.exec(configuration)?.[1] ?? DOWN_AFTER_MS,
  );
  return {
    host: service,
    sentinel: { masterName, port, password },
    failoverSeconds: Math.ceil(downAfterMs / 1000),
  };
}

/** Returns a shell command that succeeds in the primary. */
function roleCommand({ imageName }: Server, port: number, password: Setting | undefined): string {
  const variable = password?.variable;
  const value = variable?.endsWith("_FILE") ? `$(cat "$${variable}")` : `$${variable}`;
  const auth = variable && variable !== "REDISCLI_AUTH" ? `REDISCLI_AUTH="${value}" ` : "";
  const client = imageName.startsWith("valkey") ? "valkey-cli" : "redis-cli";
  const portFlag = port === PORT ? "" : ` -p ${port}`;
  return `${auth}${client}${portFlag} role | grep -qx master`;
}
