// The fields of the built-in clients in an experiment file. The runner validates them, so the
// clients import only the types.
import { port, text, textMap } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";

const tls = z
  .strictObject({
    ca: text.optional().describe("The CA's certificate, in PEM format."),
    cert: text.optional().describe("A client certificate, in PEM format."),
    key: text.optional().describe("The client's private key, in PEM format."),
    insecureSkipVerify: z.boolean().optional().describe("Accepts any server certificate."),
  })
  .optional()
  .describe("Connects with TLS. `{}` verifies the server with the system's CAs.");
const password = text.optional().describe("The password, usually as `$(VARIABLE)`.");

export const REDIS = z.strictObject({
  host: text.describe("The hostname of Redis, or of the Sentinels if `sentinel` is set."),
  port: port.default(6379).describe("The port of Redis. Sentinel reports it by itself."),
  username: text.optional().describe("The ACL user."),
  password,
  sentinel: z
    .strictObject({
      masterName: text
        .default("mymaster")
        .describe("The name under which Sentinel monitors the primary."),
      port: port.default(26379).describe("Sentinel's port."),
      password: text.optional().describe("Sentinel's password."),
    })
    .optional()
    .describe(
      "Asks Sentinel for the primary. Clients 0, 2, … stay connected to it until a request fails, and the others follow Sentinel's announcements.",
    ),
  waitForReplicas: z
    .int()
    .min(1)
    .optional()
    .describe("Counts a write as acknowledged only if `WAIT` confirms this many replicas."),
  tls,
});

export const POSTGRES = z.strictObject({
  host: text.describe("The hostname of the primary's Service."),
  port: port.default(5432).describe("The port."),
  database: text
    .default("postgres")
    .describe("The database, in which the user must be allowed to create tables."),
  username: text.default("postgres").describe("The user."),
  password,
  tls,
});

export const MYSQL = z.strictObject({
  host: text.describe("The hostname of the primary's Service."),
  port: port.default(3306).describe("The port."),
  database: text
    .default("flotilla")
    .describe("The database, which the user must be allowed to create, along with its tables."),
  username: text.default("root").describe("The user."),
  password,
  tls,
});

export const RABBITMQ = z.strictObject({
  host: text.describe("The hostname of the brokers' Service."),
  port: port.default(5672).describe("The port of AMQP 0-9-1."),
  managementPort: port
    .optional()
    .describe("The HTTP port of the management plugin, which a role needs to find the leader."),
  vhost: text.default("/").describe("The virtual host."),
  username: text.default("guest").describe("The user."),
  password: text.default("guest").describe("The password, usually as `$(VARIABLE)`."),
  tls,
});

export const ETCD = z.strictObject({
  endpoints: z
    .array(text)
    .min(1)
    .describe("The members, as `host:port`. Each client uses only one of them, in turn."),
  reads: z
    .enum(["linearizable", "serializable"])
    .default("linearizable")
    .describe("The consistency level of all but the final reads."),
  username: text.optional().describe("The user, if authentication is enabled."),
  password,
  tls,
});

export const NATS = z.strictObject({
  servers: z.array(text).min(1).describe("The servers, as `host:port`."),
  replicas: z.int().min(1).max(5).default(3).describe("The number of replicas of the stream."),
  username: text.optional().describe("The user."),
  password,
  token: text.optional().describe("The authentication token."),
  tls,
});

const request = z.strictObject({
  method: z
    .enum(["GET", "POST", "PUT", "PATCH", "DELETE"])
    .default("GET")
    .describe("The HTTP method."),
  path: z.string().regex(/^\//).describe("The path and the query."),
  body: text.optional().describe("The request body."),
  valueField: text
    .optional()
    .describe(
      "Where a JSON response has the result, such as `data.items`. By default, it is the whole body.",
    ),
  emptyStatus: z
    .int()
    .optional()
    .describe("A status code, such as 404, which means that there is no value."),
});

export const HTTP = z.strictObject({
  url: z
    .string()
    .regex(/^https?:\/\//)
    .describe("The server, such as `http://shop:8080`."),
  headers: textMap.optional().describe("Headers for all requests."),
  write: request.describe(
    "The request for `add`, `write`, `increment` or `enqueue`. It may use `$(KEY)` and `$(VALUE)`.",
  ),
  read: request.describe("The request for `read` or `dequeue`. It may use `$(KEY)`."),
  cas: request
    .optional()
    .describe(
      "The request for `cas`. It may also use `$(EXPECTED)`. The status 409 or 412 means that the value was another one.",
    ),
  tls,
});

export type TlsFields = NonNullable<z.output<typeof tls>>;
export type RequestTemplate = z.output<typeof request>;
export type RedisConfig = z.output<typeof REDIS>;
export type PostgresConfig = z.output<typeof POSTGRES>;
export type MysqlConfig = z.output<typeof MYSQL>;
export type RabbitmqConfig = z.output<typeof RABBITMQ>;
export type EtcdConfig = z.output<typeof ETCD>;
export type NatsConfig = z.output<typeof NATS>;
export type HttpConfig = z.output<typeof HTTP>;
