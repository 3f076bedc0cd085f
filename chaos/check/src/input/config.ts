// The optional file of `flotilla check`. docs/reference/check-file.md derives from it.
import { parseFile, port, text } from "@flotilla/api/custom/file-format.ts";
import { duration, durationToMs, HTTP_METHODS, HTTP_REQUEST } from "@flotilla/chaos-experiment";
import * as z from "zod";
import { FINDING_NAMES } from "../diagnoses/index.ts";

export const MAX_REQUESTS = 5;
export const MAX_WORKERS = 8;

const between = (min: string, max: string) =>
  duration.refine(
    (value) => durationToMs(value) >= durationToMs(min) && durationToMs(value) <= durationToMs(max),
    `must be between ${min} and ${max}`,
  );

const request = z.strictObject({
  host: text
    .optional()
    .describe(
      "The name of a Service, or a host of an Ingress or HTTPRoute. Required if the application has several entry points.",
    ),
  port: port.optional().describe("The Service's port. Defaults to its first HTTP port."),
  path: z
    .string()
    .regex(/^\/([^/\\\s]\S*)?$/)
    .default("/")
    .describe("The URL path, with its query."),
  ...HTTP_REQUEST,
  status: z
    .int()
    .min(200)
    .max(599)
    .optional()
    .describe("The expected status code. Defaults to the first one below 400 that is observed."),
});

const limits = z.strictObject({
  timeout: between("1s", "20s").default("5s").describe("The time after which a request fails."),
  recovery: between("5s", "10m")
    .optional()
    .describe(
      "How long requests may keep failing after a fault. Defaults to 30s, or to three times the startup of the slowest pod.",
    ),
  failedRequests: z
    .int()
    .min(0)
    .default(0)
    .describe("The number of avoidable failed requests that a scenario may have."),
});

const accepted = z.strictObject({
  cause: z
    .enum([...FINDING_NAMES, "not-checked"])
    .describe(
      "The name of the [cause](../guides/check.md#causes), or `not-checked` for [what the check couldn't see](../guides/check.md#coverage).",
    ),
  workload: text.optional().describe("The workload that has it. Defaults to all."),
  reason: text.describe("Why it is acceptable. Reports show this."),
});

/** Unquoted numbers and booleans are accepted, since values are mostly ports and switches. */
const values = z.record(
  z.string(),
  z.union([z.string(), z.number(), z.boolean()]).transform(String),
);

const standIn = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$/)
    .describe("The name of its Service, under which the application can reach it."),
  type: z
    .enum(["postgres", "mysql", "redis"])
    .describe("The kind of server, which listens on its usual port."),
  hosts: z
    .array(z.string().regex(/^[-.\w]+$/))
    .max(20)
    .default([])
    .describe(
      "Production's hostnames for it. A name without a dot becomes another Service. The others are replaced in environment variables, arguments, ConfigMaps, Secrets and ExternalName Services.",
    ),
  user: text.default("app").describe("The database's user."),
  password: z.string().default("").describe("The password. PostgreSQL's stand-in accepts any."),
  database: text.default("app").describe("The name of the database that is created."),
  image: text
    .optional()
    .describe(
      "An image that is configured like Docker Hub's. Defaults to `postgres:17`, `mysql:8.4` or `redis:7`.",
    ),
});

export const CHECK_SCHEMA = z.strictObject({
  apiVersion: z.literal("flotilla.dev/v1alpha1").describe("The version of the file format."),
  kind: z.literal("Check").describe("The kind of this file."),
  requests: z
    .array(request)
    .max(MAX_REQUESTS)
    .default([])
    .describe("The requests to send. Defaults to a GET request to each entry point."),
  perSecond: z
    .number()
    .min(5)
    .max(200)
    .default(40)
    .describe(
      "The highest number of requests per second, in total. The check sends fewer if the application has no room for them.",
    ),
  limits: limits.prefault({}).describe("What counts as a failure."),
  accept: z
    .array(accepted)
    .max(100)
    .default([])
    .describe("Findings that are reported, but don't fail the check."),
  variables: values
    .default({})
    .describe("Values for placeholders such as `$TAG` in the manifests, with or without braces."),
  images: z
    .record(z.string(), text)
    .default({})
    .describe("Images to run in place of others. A key without a tag matches every tag."),
  secrets: z
    .record(z.string(), values)
    .default({})
    .describe(
      "Keys and plain values, by the name of the Secret. They replace those of the manifests.",
    ),
  configMaps: z.record(z.string(), values).default({}).describe("The same for ConfigMaps."),
  standIns: z
    .array(standIn)
    .max(10)
    .default([])
    .describe("Servers that run in place of managed databases."),
  workers: z
    .int()
    .min(3)
    .max(MAX_WORKERS)
    .optional()
    .describe(
      "The number of workers. Defaults to three, or to as many as the pods' constraints need.",
    ),
});

export type CheckConfig = z.output<typeof CHECK_SCHEMA>;
export type StandIn = CheckConfig["standIns"][number];
export type RequestConfig = CheckConfig["requests"][number];

const REQUEST_FLAG = new RegExp(
  `^(?:(${HTTP_METHODS.join("|")}) +)?(?:http://)?([-.a-z0-9]+)?(?::(\\d+))?(/\\S*)?$`,
);

/**
 * Reads the configuration of a check.
 * @param file the check file, or undefined for the defaults
 * @param requestFlags requests such as "/cart" or "POST web:8080/cart", which precede the file's
 * @throws ConfigFileError, or Error if a flag is invalid
 */
export function readConfig(
  file: { name: string; text: string } | undefined,
  requestFlags: readonly string[],
): CheckConfig {
  const config = file
    ? parseFile(file.text, CHECK_SCHEMA, file.name)
    : CHECK_SCHEMA.parse({ apiVersion: "flotilla.dev/v1alpha1", kind: "Check" });

  const requests = [...requestFlags.map(parseRequest), ...config.requests];
  if (requests.length > MAX_REQUESTS) {
    throw new Error(`there are ${requests.length} requests, and the limit is ${MAX_REQUESTS}`);
  }
  return { ...config, requests };
}

function parseRequest(flag: string): RequestConfig {
  const [match, method, host, number, path] = REQUEST_FLAG.exec(flag) ?? [];
  const { data } = request.safeParse({ method, host, port: number && Number(number), path });
  if (match && data) return data;
  throw new Error(`--request "${flag}": write it as /cart, web/cart or "POST web:8080/cart"`);
}
