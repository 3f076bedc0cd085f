import { isNonEmpty, type NonEmpty } from "@flotilla/base";
import { findInstance, Server, type Setting } from "../server.ts";
import { type Detector, refuseUnsupported } from "./detector.ts";
import type { System } from "./system.ts";

const PORT = 6379;
const SENTINEL_PORT = 26379;
const PASSWORD_VARIABLES = ["REDIS_PASSWORD", "VALKEY_PASSWORD", "REDISCLI_AUTH"];
/** Sentinel's default for down-after-milliseconds. */
const DOWN_AFTER_MS = 30_000;
const IMAGE = /^(redis|valkey)(-sentinel|-cluster|-stack|-stack-server)?$/;

export const isSentinel = (server: Server): boolean =>
  IMAGE.test(server.imageName) &&
  (server.declaredPorts.includes(SENTINEL_PORT) ||
    /sentinel/.test(`${server.container.name} ${server.imageName}`) ||
    /--sentinel\b|^\S+-sentinel\b/.test(server.commandLine));

/** Detects Redis, including Bitnami's charts, the chart redis-ha and Spotahome's operator. */
export const redis: System = {
  name: "redis",
  title: "Redis",
  image: IMAGE,
  port: PORT,
  async propose(servers, detector) {
    const [server] = servers;
    const { imageName, configuration } = server;
    if (imageName.endsWith("-cluster") || /cluster-enabled\s+"?yes/.test(configuration)) {
      refuseUnsupported("the client doesn't support Redis Cluster");
    }
    if (/_TLS_ENABLED=(yes|true)|tls-port\s+"?[1-9]/.test(configuration)) {
      refuseUnsupported("the server uses TLS");
    }

    // redis-ha calls it AUTH.
    const setting = server.setting(...PASSWORD_VARIABLES, "AUTH");
    const password = await detector.password(server, setting);
    const port = detector.port(server, PORT);

    const sentinels = findSentinels(servers);
    if (!isNonEmpty(sentinels)) {
      const route = await detector.routeToPrimary(servers, port);
      return {
        workload: { redis: { host: route.service, port: route.port, password } },
        primary: { service: route.service },
      };
    }

    if (password && !setting) {
      refuseUnsupported(
        "no variable of the server has the password, with which redis-cli could ask for its role",
      );
    }

    const { host, sentinel, failoverSeconds } = await proposeSentinel(sentinels, detector);
    const primary = {
      container: server.container.name,
      command: ["sh", "-c", roleCommand(server, port, setting)],
    };
    return {
      workload: { singlePrimary: true, redis: { host, password, sentinel } },
      primary,
      failoverSeconds,
    };
  },
};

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
    refuseUnsupported(
      `no label such as app.kubernetes.io/instance tells whether the Sentinel ${unrelated.pod.metadata.name} monitors these servers`,
    );
  }
  return own;
}

async function proposeSentinel([sentinel]: NonEmpty<Server>, detector: Detector) {
  const { configuration } = sentinel;
  detector.notes.push(
    `Sentinel runs in the container ${sentinel.container.name} of ${sentinel.pod.metadata.name}.`,
  );
  const { service, port } = await detector.route(
    sentinel.routesTo(detector.port(sentinel, SENTINEL_PORT)),
    "the Sentinels",
  );

  const configured =
    sentinel.value("REDIS_MASTER_SET", "MASTER_GROUP_NAME") ??
    /sentinel (?:monitor|down-after-milliseconds) ([-\w.]+) /.exec(configuration)?.[1];
  const masterName = configured ?? "mymaster";
  detector.notes.push(
    configured
      ? `Its configuration calls the primary ${masterName}.`
      : `Its name for the primary wasn't found. The file has the usual ${masterName}; check masterName.`,
  );

  const setting = sentinel.setting(
    "REDIS_SENTINEL_PASSWORD",
    "SENTINELAUTH",
    ...PASSWORD_VARIABLES,
  );
  const password = setting && detector.reference("Sentinel password", setting);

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
