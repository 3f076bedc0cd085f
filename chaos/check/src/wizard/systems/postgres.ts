import type { Server } from "../server.ts";
import { type Detector, refuseUnsupported } from "./detector.ts";
import type { System } from "./system.ts";

const PORT = 5432;
/** Patroni's default for the leader lock. */
const TTL_SECONDS = 30;

/** Detects PostgreSQL, including Patroni, Bitnami's chart, Zalando's operator and CloudNativePG. */
export const postgres: System = {
  name: "postgres",
  title: "PostgreSQL",
  image: /^(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?|patroni|spilo(-\d+)?)$/,
  port: PORT,
  async propose(servers, detector) {
    const [server] = servers;
    const { imageName, configuration } = server;
    const hasPatroni =
      /patroni|spilo/.test(imageName) || /\bpatroni\b|^PATRONI_/m.test(configuration);
    if (hasPatroni) {
      detector.notes.push(
        "Patroni manages it, according to the image, the command or the variables.",
      );
    }

    const { service, port } = await detector.routeToPrimary(servers, detector.port(server, PORT));
    const login = await (server.pod.metadata.labels?.["cnpg.io/cluster"]
      ? cloudNativeLogin
      : findLogin)(server, detector);

    // Spilo's own start script rejects unencrypted connections, and generates a self-signed
    // certificate.
    const needsTls =
      imageName.startsWith("spilo") && !server.container.command && !server.value("ALLOW_NOSSL");
    if (needsTls) {
      detector.notes.push(
        "Clients use TLS, which Spilo requires, and don't verify its certificate.",
      );
    }

    return {
      workload: {
        ...(servers.length > 1 && { singlePrimary: true }),
        postgres: {
          host: service,
          port,
          ...login,
          ...(needsTls && { tls: { insecureSkipVerify: true } }),
        },
      },
      primary: { service },
      ...(hasPatroni &&
        servers.length > 1 && {
          locksInApi: true,
          failoverSeconds: Number(/\bttl"?: *(\d+)/.exec(configuration)?.[1] ?? TTL_SECONDS),
        }),
    };
  },
};

async function findLogin(server: Server, detector: Detector) {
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
  if (!user) {
    detector.notes.push(
      "Clients log in as postgres, because the server's variables name no other user.",
    );
  }
  return {
    username: user && detector.reference("username", user),
    password: await detector.password(server, password),
    database: named && detector.reference("database", named),
  };
}

/**
 * Finds the login for CloudNativePG. The pods have no credentials. The operator writes the
 * credentials of the application's user to the Secret CLUSTER-app.
 */
async function cloudNativeLogin(server: Server, detector: Detector) {
  const name = `${server.pod.metadata.labels?.["cnpg.io/cluster"]}-app`;
  if (!server.inventory.secretKeys.has(name)) {
    refuseUnsupported(`CloudNativePG's Secret ${name} doesn't exist`);
  }
  const field = (what: string, key: string) =>
    detector.reference(
      what,
      { variable: key, secret: { name, key } },
      "which CloudNativePG has written",
    );
  return {
    username: field("username", "username"),
    password: field("password", "password"),
    database: field("database", "dbname"),
  };
}
