import { CommandError } from "../errors.ts";
import { parseDurationFlag } from "../flags/flag.ts";
import type { ResolvedContext } from "./kubeconfig.ts";

export interface Identity {
  readonly as: string;
  readonly "as-group": readonly string[];
  readonly "as-uid": string;
  readonly "as-user-extra": readonly string[];
}

/** HTTP headers by name. A header with several values is sent several times. */
export type Headers = Record<string, string | string[]>;

/** Returns the authentication and impersonation headers. */
export function buildHeaders({ user }: Pick<ResolvedContext, "user">, flags: Identity): Headers {
  const headers: Headers = { "user-agent": "kubectl/v1.36" };
  if (user["token"]) headers["authorization"] = `Bearer ${user["token"]}`;
  if (flags.as !== "") headers["impersonate-user"] = flags.as;
  if (flags["as-uid"] !== "") headers["impersonate-uid"] = flags["as-uid"];
  if (flags["as-group"].length > 0) headers["impersonate-group"] = [...flags["as-group"]];
  for (const pair of flags["as-user-extra"]) {
    const [key = "", ...value] = pair.split("=");
    const name = `impersonate-extra-${key.toLowerCase()}`;
    headers[name] = [...[headers[name] ?? []].flat(), value.join("=")];
  }
  return headers;
}

/**
 * Parses a timeout into milliseconds. A number without a unit means seconds.
 * @throws CommandError with client-go's message
 */
export function parseTimeout(text: string): number {
  try {
    return /^\d+$/.test(text) ? Number(text) * 1000 : parseDurationFlag(text);
  } catch (cause) {
    throw new CommandError(
      "Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a corresponding time unit (e.g. 1s | 2m | 3h)",
      1,
      { cause },
    );
  }
}
