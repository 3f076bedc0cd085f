/**
 * Kubernetes' functions for URLs. Absolute URLs and absolute paths are valid, as in Go's net/url.
 */
import { isRequestUri } from "@flotilla/api/validation/uri.ts";
import { EvaluationError } from "../errors.ts";
import { fn, type Library, method } from "../functions.ts";
import { ArrayList, EntryMap, Opaque } from "../values.ts";

const NAME = "kubernetes.URL";
/** The parts of a URL with a scheme (RFC 3986, appendix B), or of a path alone. */
const URL_PATTERN =
  /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):(?:\/\/(?:[^/?#@]*@)?([^/?#]*))?([^?#]*)|(\/[^?#]*))(?:\?([^#]*))?(?:#.*)?$/s;

class UrlValue extends Opaque {
  override readonly typeName = NAME;
  readonly text: string;
  readonly scheme: string;
  /** The host, including the port. */
  readonly host: string;
  readonly path: string;
  readonly query: string;

  constructor(
    text: string,
    [, scheme = "", host = "", path = "", bare, query = ""]: RegExpExecArray,
  ) {
    super();
    this.text = text;
    this.scheme = scheme.toLowerCase();
    this.host = host;
    this.path = bare ?? path;
    this.query = query;
  }
  override equals(other: Opaque): boolean {
    return other instanceof UrlValue && other.text === this.text;
  }
  get port(): string {
    return /:(\d*)$/.exec(this.host)?.[1] ?? "";
  }
  get hostname(): string {
    const bare = this.host.replace(/:\d*$/, "");
    return bare.startsWith("[") ? bare.slice(1, -1) : bare;
  }
}

function tryParseUrl(text: string): UrlValue | undefined {
  const match = isRequestUri(text) ? URL_PATTERN.exec(text) : null;
  return match ? new UrlValue(text, match) : undefined;
}

export const isUrl = (text: string): boolean => tryParseUrl(text) !== undefined;

/** Escapes a path like Go's URL.EscapedPath. */
const escapedPath = (path: string): string =>
  path.replace(/[^A-Za-z0-9\-._~!$&'()*+,;=:@/%]/gu, encodeURIComponent);

function parseQuery(query: string): EntryMap {
  const map = new EntryMap();
  const params = new URLSearchParams(query);
  for (const name of new Set(params.keys())) map.add(name, new ArrayList(params.getAll(name)));
  return map;
}

export const URLS: Library = [
  fn("url", `string -> ${NAME}`, ([text]) => {
    const url = tryParseUrl(text);
    if (!url) {
      throw new EvaluationError(
        `URL parse error during conversion from string: parse ${JSON.stringify(text)}: invalid URI for request`,
      );
    }
    return url;
  }),
  fn("isURL", "string -> bool", ([text]) => isUrl(text)),
  method("getScheme", `${NAME} -> string`, ([url]) => url.scheme),
  method("getHost", `${NAME} -> string`, ([url]) => url.host),
  method("getHostname", `${NAME} -> string`, ([url]) => url.hostname),
  method("getPort", `${NAME} -> string`, ([url]) => url.port),
  method("getEscapedPath", `${NAME} -> string`, ([url]) => escapedPath(url.path)),
  method("getQuery", `${NAME} -> map<string, list<string>>`, ([url]) => parseQuery(url.query)),
];
