import { apiError } from "@flotilla/api";

/** A name before /proxy in a URL: "[scheme:]name[:port]". */
export interface ProxyName {
  scheme: "http" | "https";
  name: string;
  /** A number or a name. It is "" if the URL names no port. */
  port: string;
}

/**
 * Parses the scheme, name and port of a proxy target.
 * @throws ApiError BadRequest if the text has another form
 */
export function parseProxyName(text: string): ProxyName {
  const parts = text.split(":");
  const [first = "", second = "", third = ""] = parts;
  const scheme = (candidate: string) =>
    candidate === "" || candidate === "http" || candidate === "https";
  if (parts.length === 1) return { scheme: "http", name: first, port: "" };
  if (parts.length === 2) return { scheme: "http", name: first, port: second };
  if (parts.length === 3 && scheme(first)) {
    return { scheme: first === "https" ? "https" : "http", name: second, port: third };
  }
  throw apiError(
    "BadRequest",
    `invalid proxy name ${JSON.stringify(text)}: must be [scheme:]name[:port]`,
  );
}

/** Splits a path after "/proxy". The path isn't decoded. */
export function splitProxyPath(path: string): { prefix: string; rest: string } {
  const [, prefix = path, rest = ""] =
    /^(\/api\/v1\/(?:namespaces\/[^/]+\/)?(?:pods|services|nodes)\/[^/]+\/proxy)(\/.*)?$/.exec(
      path,
    ) ?? [];
  return { prefix, rest };
}
