import type { Service } from "@flotilla/api";
import { beforeFirst } from "@flotilla/base";

/**
 * Well-known ports that don't serve plain HTTP. A Service overrides this with `appProtocol: http`
 * or a port named "http".
 */
const OTHER_PROTOCOLS: Readonly<Record<string, readonly number[]>> = {
  amqp: [5672],
  cql: [9042],
  dns: [53],
  etcd: [2379, 2380],
  grpc: [50051],
  https: [443, 8443],
  kafka: [9092],
  memcached: [11211],
  mongodb: [27017],
  mqtt: [1883],
  mysql: [3306],
  nats: [4222],
  postgres: [5432],
  redis: [6379, 26379],
  zookeeper: [2181],
};

type ServicePort = NonNullable<NonNullable<Service["spec"]>["ports"]>[number];

/** Returns the protocol of a port, or "http" if nothing suggests another one. */
export function guessProtocol({
  protocol = "TCP",
  appProtocol,
  name = "",
  port,
  targetPort,
}: ServicePort): string {
  if (protocol !== "TCP") return protocol;
  if (appProtocol) return appProtocol;
  const prefix = beforeFirst(name, "-");
  if (prefix === "http" || Object.hasOwn(OTHER_PROTOCOLS, prefix)) return prefix;
  return (
    Object.entries(OTHER_PROTOCOLS).find(([, ports]) =>
      ports.some((each) => each === port || each === targetPort),
    )?.[0] ?? "http"
  );
}
