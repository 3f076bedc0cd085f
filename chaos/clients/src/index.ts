import type { Connect } from "./connection.ts";

/**
 * The built-in clients, by their field in a workload. The runner has validated their configuration.
 */
export const CLIENTS = {
  redis: async () => (await import("./redis.ts")).connectRedis,
  postgres: async () => (await import("./postgres.ts")).connectPostgres,
  mysql: async () => (await import("./mysql.ts")).connectMysql,
  rabbitmq: async () => (await import("./rabbitmq.ts")).connectRabbitmq,
  etcd: async () => (await import("./etcd.ts")).connectEtcd,
  nats: async () => (await import("./nats.ts")).connectNats,
  http: async () => (await import("./http.ts")).connectHttp,
} satisfies Record<string, () => Promise<Connect<never>>>;
