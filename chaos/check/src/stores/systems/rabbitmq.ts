import { WRITES } from "../../model/data-store.ts";
import { UntestableError } from "../detector.ts";
import type { Server, Setting } from "../server.ts";
import type { System } from "./system.ts";

const PORT = 5672;
const MANAGEMENT_PORT = 15672;

/**
 * Detects RabbitMQ, including Bitnami's chart and its own cluster operator. Each queue has its own
 * leader, so the primary is the leader of the check's queue.
 */
export const rabbitmq: System = {
  name: "rabbitmq",
  title: "RabbitMQ",
  image: /^rabbitmq$/,
  program: /\brabbitmq-server\b/,
  port: PORT,
  propose(servers, detector) {
    const [server] = servers;
    if (/listeners\.tcp\s*=\s*none/.test(server.configuration)) {
      throw new UntestableError("the server only accepts TLS");
    }
    const routes = server.routesTo(detector.findPort(server, PORT));
    const { service, port } = detector.findRoute(routes, "the servers");
    const user =
      server.setting("RABBITMQ_DEFAULT_USER", "RABBITMQ_USERNAME") ??
      findInDefaultUser(server, "username");
    const password =
      server.setting("RABBITMQ_DEFAULT_PASS", "RABBITMQ_PASSWORD") ??
      findInDefaultUser(server, "password");
    const vhost = server.setting("RABBITMQ_DEFAULT_VHOST", "RABBITMQ_VHOST");
    const login = {
      vhost: vhost && detector.refer("vhost", vhost),
      username: user && detector.refer("username", user),
      password: detector.findPassword(server, password),
    };
    detector.notes.push("They use a quorum queue. Your own queues may be less durable.");

    const management = server.routesTo(MANAGEMENT_PORT).find((each) => each.service === service);
    if (servers.length > 1 && !management) {
      detector.notes.push(
        `Faults hit any one broker, because that Service lacks the management port, which names the leader.`,
      );
    }
    return {
      // A broker delivers a message again unless it has got the acknowledgment.
      client: {
        model: "queue",
        allowDuplicates: true,
        rabbitmq: { host: service, port, managementPort: management?.port, ...login },
      },
      primary: servers.length > 1 && management ? { leaderOf: WRITES } : undefined,
    };
  },
};

/** Finds a key of the Secret CLUSTER-default-user, which the cluster operator writes. */
function findInDefaultUser({ pod, inventory }: Server, key: string): Setting | undefined {
  const name = `${pod.metadata.labels?.["app.kubernetes.io/name"]}-default-user`;
  return inventory.secretKeys.has(name) ? { variable: key, secret: { name, key } } : undefined;
}
