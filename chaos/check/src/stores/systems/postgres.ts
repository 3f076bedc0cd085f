import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import { parseDocument } from "yaml";
import * as z from "zod";
import type { Weakness } from "../../model/data-store.ts";
import type { Patch } from "../../model/patch.ts";
import { type Detector, UntestableError } from "../detector.ts";
import type { Server } from "../server.ts";
import type { System } from "./system.ts";

const PORT = 5432;
/** Patroni's default for the leader lock. */
const TTL_SECONDS = 30;
/** A failover of CloudNativePG can take more than two minutes if the primary is unreachable. */
const CLOUD_NATIVE_FAILOVER_SECONDS = 150;
/** How long its default liveness probe may take to find that the primary is isolated. */
const CLOUD_NATIVE_DETECTION_SECONDS = 40;
/** The default time for which the primary then keeps serving its open connections. */
const SMART_SHUTDOWN_SECONDS = 180;
const MAX_ISOLATION_SECONDS = 600;
const CLUSTER_LABEL = "cnpg.io/cluster";
const PATRONI_FILE = z.object({ bootstrap: z.object({ dcs: z.object({}) }) });
const SYNCHRONOUS_COST = "Each commit then waits for a standby, and fails without one.";

/** Detects PostgreSQL, including Patroni, Bitnami's chart, Zalando's operator and CloudNativePG. */
export const postgres: System = {
  name: "postgres",
  title: "PostgreSQL",
  image: /^(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?|patroni|spilo(-\d+)?)$/,
  program: /(^|[\s/])(postgres -|patroni\s)|\binitdb\b|\/manager instance run\b/,
  port: PORT,
  propose(servers, detector) {
    const [server] = servers;
    const { imageName, configuration } = server;
    const { service, port, endpoints } = detector.findPrimary(
      servers,
      detector.findPort(server, PORT),
    );
    const cluster = server.pod.metadata.labels?.[CLUSTER_LABEL];
    const login = cluster
      ? findCloudNativeLogin(cluster, server, detector)
      : findLogin(server, detector);

    // Spilo's own start script rejects unencrypted connections, and generates a self-signed
    // certificate.
    const needsTls =
      imageName.startsWith("spilo") && !server.container.command && !server.value("ALLOW_NOSSL");
    const tls = needsTls ? { insecureSkipVerify: true } : undefined;
    const access = {
      client: {
        ...(servers.length > 1 && { singlePrimary: true }),
        postgres: { host: service, port, ...login, tls },
      },
      primary: endpoints.length === 1 ? { service } : undefined,
      weaknesses: findUnsyncedCommits(server),
    };
    if (servers.length === 1) return access;

    const { namespace } = detector.workload;
    if (cluster) {
      const spec = findCloudNativeSpec(cluster, server);
      const servedSeconds =
        CLOUD_NATIVE_DETECTION_SECONDS + (spec?.smartShutdownTimeout ?? SMART_SHUTDOWN_SECONDS);
      return {
        ...access,
        failoverSeconds: CLOUD_NATIVE_FAILOVER_SECONDS,
        isolationSeconds: Math.min(
          MAX_ISOLATION_SECONDS,
          Math.max(CLOUD_NATIVE_FAILOVER_SECONDS, servedSeconds),
        ),
        weaknesses: [...access.weaknesses, ...describeCloudNative(cluster, namespace, spec)],
      };
    }
    if (/patroni|spilo/.test(imageName) || /\bpatroni\b|^PATRONI_/m.test(configuration)) {
      const failoverSeconds = Number(/\bttl"?: *(\d+)/.exec(configuration)?.[1] ?? TTL_SECONDS);
      const weaknesses = [...access.weaknesses, ...describePatroni(namespace, server)];
      return { ...access, failoverSeconds, weaknesses };
    }
    return access;
  },
};

function findLogin(server: Server, detector: Detector) {
  const user = server.setting(
    "PATRONI_SUPERUSER_USERNAME",
    "PGUSER_SUPERUSER",
    "POSTGRES_USER",
    "POSTGRESQL_USERNAME",
  );
  const named = server.setting("POSTGRES_DB", "POSTGRES_DATABASE", "POSTGRESQL_DATABASE");
  const password = server.setting(
    "PATRONI_SUPERUSER_PASSWORD",
    "PGPASSWORD_SUPERUSER",
    "POSTGRES_PASSWORD",
    "POSTGRESQL_PASSWORD",
  );
  return {
    username: user && detector.refer("username", user),
    password: detector.findPassword(server, password),
    database: named && detector.refer("database", named),
  };
}

/**
 * The pods have no credentials. The operator writes those of the application to CLUSTER-app, unless
 * the user has supplied a Secret with a username and a password.
 */
function findCloudNativeLogin(cluster: string, server: Server, detector: Detector) {
  const { name = `${cluster}-app`, key: passwordKey = "password" } = detector.given.password ?? {};
  const keys = server.inventory.secretKeys.get(name);
  if (!keys) {
    throw new UntestableError(`the Secret ${name} doesn't exist. Name another in dataStores`);
  }
  const refer = (what: string, key: string) =>
    detector.refer(what, { variable: key, secret: { name, key } });
  return {
    username: refer("username", "username"),
    password: refer("password", passwordKey),
    database: keys.includes("dbname") ? refer("database", "dbname") : "app",
  };
}

/** See https://www.postgresql.org/docs/current/non-durability.html. */
function findUnsyncedCommits({ configuration }: Server): Weakness[] {
  const setting = /\b(fsync|synchronous_commit)"?\s*[=:]\s*["']?off/i.exec(configuration)?.[1];
  if (!setting) return [];
  return [
    {
      place: setting.toLowerCase() === "fsync" ? "pageCache" : "process",
      text: `${setting}=off permits that`,
      advice: "Turn it on, so that each commit waits for the disk.",
    },
  ];
}

const CLOUD_NATIVE_CLUSTER = z.object({
  spec: z.object({
    smartShutdownTimeout: z.number().optional(),
    minSyncReplicas: z.number().optional(),
    postgresql: z.object({ synchronous: z.unknown().optional() }).optional(),
  }),
});

type CloudNativeSpec = z.output<typeof CLOUD_NATIVE_CLUSTER>["spec"];

function findCloudNativeSpec(name: string, server: Server): CloudNativeSpec | undefined {
  const written = server.inventory.customResources.find(
    ({ kind, metadata }) => kind === "Cluster" && metadata.name === name,
  );
  return CLOUD_NATIVE_CLUSTER.safeParse(written).data?.spec;
}

function describeCloudNative(
  name: string,
  namespace: string,
  spec: CloudNativeSpec | undefined,
): Weakness[] {
  if (!spec || spec.minSyncReplicas || spec.postgresql?.synchronous) return [];

  const object = {
    apiVersion: "postgresql.cnpg.io/v1",
    kind: "Cluster",
    metadata: { name, namespace },
    spec: { postgresql: { synchronous: { method: "any", number: 1 } } },
  };
  return [
    {
      place: "primary",
      text: "the Cluster has no spec.postgresql.synchronous, and asynchronous replication permits that",
      advice: `Set spec.postgresql.synchronous. ${SYNCHRONOUS_COST} A lower spec.smartShutdownTimeout only shortens the time for which an isolated primary keeps committing.`,
      cure: { change: "synchronous replication", patches: [{ type: "strategic", object }] },
    },
  ];
}

/** See https://patroni.readthedocs.io/en/latest/replication_modes.html. */
function describePatroni(namespace: string, server: Server): Weakness[] {
  if (/\bsynchronous_mode_strict"?: *"?(true|on)/.test(server.configuration)) return [];

  const patches = server.listConfigFiles().flatMap(({ name, key, text }): Patch[] => {
    if (!PATRONI_FILE.safeParse(tryParseYaml(text)).success) return [];
    // The patch has to repeat the whole file, and reports show it.
    if (/password|token|secret/i.test(text)) return [];
    const document = parseDocument(text);
    document.setIn(["bootstrap", "dcs", "synchronous_mode"], true);
    document.setIn(["bootstrap", "dcs", "synchronous_mode_strict"], true);
    const data = { [key]: String(document) };
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data };
    return [{ type: "strategic", object }];
  });
  return [
    {
      place: "primary",
      text: "the manifests don't set Patroni's synchronous_mode_strict, and its default permits that",
      advice: `Set synchronous_mode and synchronous_mode_strict. A cluster that already runs only takes them from patronictl edit-config. ${SYNCHRONOUS_COST}`,
      cure:
        patches.length > 0 ? { change: "Patroni's strict synchronous mode", patches } : undefined,
    },
  ];
}
