import { type Secret, Secrets } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { NODE_GROUP } from "@flotilla/cluster-spec/addons/index.ts";
import type { BootstrapToken } from "@flotilla/pki";

const NAMESPACE = "kube-system";
const TYPE = "bootstrap.kubernetes.io/token";
export const PATTERN = "\\A([a-z0-9]{6})\\.([a-z0-9]{16})\\z";
export const ID_PATTERN = "\\A([a-z0-9]{6})\\z";

export interface TokenOptions {
  token: BootstrapToken;
  /** The token's lifetime. 0 means that the token never expires. */
  ttlMs: number;
  description?: string;
  usages?: readonly string[];
  groups?: readonly string[];
}

export const secretName = (id: string): string => `bootstrap-token-${id}`;
const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** Returns the Secret that represents a bootstrap token. */
export function tokenSecret(
  {
    token,
    ttlMs,
    description,
    usages = ["signing", "authentication"],
    groups = [NODE_GROUP],
  }: TokenOptions,
  nowMs: number,
): Secret {
  const data = {
    "token-id": token.id,
    "token-secret": token.secret,
    ...(description ? { description } : {}),
    ...(ttlMs > 0 ? { expiration: rfc3339(nowMs + ttlMs) } : {}),
    ...Object.fromEntries(usages.map((usage) => [`usage-bootstrap-${usage}`, "true"])),
    ...(groups.length > 0 ? { "auth-extra-groups": groups.join(",") } : {}),
  };
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: secretName(token.id), namespace: NAMESPACE },
    type: TYPE,
    data: Object.fromEntries(Object.entries(data).map(([key, value]) => [key, base64(value)])),
  } as Secret;
}

export async function listTokens(client: ApiClient): Promise<Secret[]> {
  const { items } = await client.list(Secrets, {
    namespace: NAMESPACE,
    fieldSelector: `type=${TYPE}`,
  });
  return items;
}

const HEADINGS = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"];

/** Returns the rows of `token list`, with the headings. */
export function tokenRows(secrets: readonly Secret[], nowMs: number): string[][] {
  const rows = secrets.map((secret) => {
    const field = (name: string): string =>
      Buffer.from(secret.data?.[name] ?? "", "base64").toString("utf8");
    const expiration = field("expiration");
    const usages = Object.keys(secret.data ?? {})
      .filter((key) => key.startsWith("usage-bootstrap-") && field(key) === "true")
      .map((key) => key.slice("usage-bootstrap-".length))
      .sort();
    return [
      `${field("token-id")}.${field("token-secret")}`,
      expiration ? shortDuration(Date.parse(expiration) - nowMs) : "<forever>",
      expiration || "<never>",
      usages.join(",") || "<none>",
      field("description") || "<none>",
      field("auth-extra-groups") || "<none>",
    ];
  });
  return rows.length > 0 ? [HEADINGS, ...rows] : [];
}

const UNITS: readonly [name: string, ms: number][] = [
  ["y", 31_536_000_000],
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["m", 60_000],
];

/** Returns a duration in its largest unit only: "23h". */
function shortDuration(durationMs: number): string {
  if (durationMs < -1000) return "<invalid>";
  const unit = UNITS.find(([, ms]) => durationMs >= ms);
  return unit
    ? `${Math.floor(durationMs / unit[1])}${unit[0]}`
    : `${Math.max(0, Math.floor(durationMs / 1000))}s`;
}
