import { isNetwork } from "../proxy/networks.ts";
import { Pattern } from "../routing/pattern.ts";
import type { Protocol } from "../routing/route.ts";
import { defaultSettings, type Settings } from "./settings.ts";

export const PREFIX = "nginx.ingress.kubernetes.io/";

/**
 * Parses one annotation's value into the settings. Throws an Error that describes the expected
 * format.
 */
type Reader = (settings: Settings, value: string) => void;

const bool =
  (write: (settings: Settings, value: boolean) => void): Reader =>
  (settings, value) => {
    if (value !== "true" && value !== "false") throw new Error('must be "true" or "false"');
    write(settings, value === "true");
  };

const number =
  (write: (settings: Settings, value: number) => void): Reader =>
  (settings, value) => {
    if (!/^\d+$/.test(value)) throw new Error("must be a non-negative integer");
    write(settings, Number(value));
  };

const list = (value: string): string[] =>
  value
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");

const networks =
  (write: (settings: Settings, value: string[]) => void): Reader =>
  (settings, value) => {
    const all = list(value);
    const invalid = all.find((network) => !isNetwork(network));
    if (invalid !== undefined) {
      settings.denyAll = "The list of networks is not valid.";
      throw new Error(`"${invalid}" must be a network such as 10.0.0.0/8`);
    }
    write(settings, all);
  };

const UNITS: Record<string, number> = { "": 1, k: 1 << 10, m: 1 << 20, g: 1 << 30 };

/** Parses a size that is written as in nginx, such as "8m", and returns it in bytes. */
function parseSize(value: string): number {
  const [, amount, unit = ""] = /^(\d+)([kmg]?)$/i.exec(value) ?? [];
  const factor = UNITS[unit.toLowerCase()];
  if (amount === undefined || factor === undefined) throw new Error('must be a size such as "8m"');
  return Number(amount) * factor;
}

const PROTOCOLS: Record<string, Protocol> = {
  HTTP: "http",
  AUTO_HTTP: "http",
  HTTPS: "https",
  GRPC: "h2c",
  GRPCS: "h2",
};

/**
 * Creates the reader of an annotation that redirects all requests. `code` is the default status
 * code.
 */
const redirect =
  (code: number): Reader =>
  (settings, location) => {
    settings.redirect = { code: settings.redirect?.code ?? code, location };
  };
const redirectCode = number((settings, code) => {
  if (code < 300 || code > 308) throw new Error("must be a code from 300 to 308");
  if (settings.redirect) settings.redirect.code = code;
});

/** The supported annotations, parsed in this order. */
const READERS: Record<string, Reader> = {
  "app-root": (s, value) => void (s.appRoot = value),
  "use-regex": bool((s, value) => void (s.useRegex = value)),
  "rewrite-target": (s, value) => void (s.rewriteTarget = value),
  "upstream-vhost": (s, value) => void (s.upstreamHost = value),
  "x-forwarded-prefix": (s, value) => void (s.forwardedPrefix = value),
  "server-alias": (s, value) => void (s.aliases = list(value)),
  "from-to-www-redirect": bool((s, value) => void (s.fromToWww = value)),
  "ssl-redirect": bool((s, value) => void (s.sslRedirect = value)),
  "force-ssl-redirect": bool((s, value) => void (s.forceSslRedirect = value)),
  "permanent-redirect": redirect(301),
  "permanent-redirect-code": redirectCode,
  "temporal-redirect": redirect(302),
  "temporal-redirect-code": redirectCode,
  "backend-protocol": (s, value) => {
    const protocol = PROTOCOLS[value.toUpperCase()];
    if (!protocol) throw new Error(`must be one of ${Object.keys(PROTOCOLS).join(", ")}`);
    s.protocol = protocol;
  },
  "whitelist-source-range": networks((s, value) => void (s.allow = value)),
  "allowlist-source-range": networks((s, value) => void (s.allow = value)),
  "denylist-source-range": networks((s, value) => void (s.deny = value)),
  "limit-connections": number((s, value) => void (s.rate.open = value)),
  "limit-rps": number((s, value) => void (s.rate.second = value)),
  "limit-rpm": number((s, value) => void (s.rate.minute = value)),
  "limit-whitelist": networks((s, value) => void (s.rate.exempt = value)),
  "limit-allowlist": networks((s, value) => void (s.rate.exempt = value)),
  "limit-burst-multiplier": number((s, value) => void (s.rate.burst = value)),
  "limit-rate": number((s, value) => void (s.bandwidth.perSecondBytes = value * 1024)),
  "limit-rate-after": number((s, value) => void (s.bandwidth.afterBytes = value * 1024)),
  "default-backend": (s, value) => void (s.defaultBackend = value),
  "custom-http-errors": (s, value) => {
    const codes = list(value);
    const invalid = codes.find((code) => !/^[45]\d\d$/.test(code));
    if (invalid !== undefined) throw new Error(`"${invalid}" must be a code from 400 to 599`);
    s.errorCodes = codes.map(Number);
  },
  "auth-type": (s, value) => {
    s.auth.type = value;
    if (value === "basic") return;
    s.denyAll = `Authentication of the type "${value}" is not supported.`;
    throw new Error('only "basic" is supported');
  },
  "auth-secret": (s, value) => void (s.auth.secret = value),
  "auth-secret-type": (s, value) => void (s.auth.isMap = value === "auth-map"),
  "auth-realm": (s, value) => void (s.auth.realm = value),
  "auth-url": (s, url) => {
    if (!/^https?:\/\//.test(url)) {
      s.denyAll = "The address of the authentication server is not valid.";
      throw new Error("must be a URL that begins with http:// or https://");
    }
    s.externalAuth = { url, responseHeaders: [] };
  },
  "auth-signin": (s, signIn) => void (s.externalAuth &&= { ...s.externalAuth, signIn }),
  "auth-method": (s, method) => void (s.externalAuth &&= { ...s.externalAuth, method }),
  "auth-response-headers": (s, value) =>
    void (s.externalAuth &&= { ...s.externalAuth, responseHeaders: list(value) }),
  "enable-cors": bool((s, value) => void (s.cors.enabled = value)),
  "cors-allow-origin": (s, value) => void (s.cors.origins = list(value)),
  "cors-allow-methods": (s, value) => void (s.cors.methods = value),
  "cors-allow-headers": (s, value) => void (s.cors.headers = value),
  "cors-expose-headers": (s, value) => void (s.cors.expose = value),
  "cors-allow-credentials": bool((s, value) => void (s.cors.credentials = value)),
  "cors-max-age": number((s, value) => void (s.cors.maxAgeSeconds = value)),
  affinity: (s, value) => {
    if (value !== "cookie") throw new Error('must be "cookie"');
    s.affinity = true;
  },
  "affinity-mode": (_, value) => {
    if (value !== "persistent" && value !== "balanced") {
      throw new Error('must be "balanced" or "persistent"');
    }
  },
  "session-cookie-name": (s, value) => void (s.cookie.name = value),
  "session-cookie-path": (s, value) => void (s.cookie.path = value),
  "session-cookie-expires": number((s, value) => void (s.cookie.expires = String(value))),
  "session-cookie-max-age": number((s, value) => void (s.cookie.maxAge = String(value))),
  "session-cookie-domain": (s, value) => void (s.cookie.domain = value),
  "session-cookie-samesite": (s, value) => void (s.cookie.sameSite = value),
  "session-cookie-secure": bool((s, value) => void (s.cookie.secure = value)),
  canary: bool((s, value) => void (s.canary.enabled = value)),
  "canary-by-header": (s, name) => void (s.canary.header = { name }),
  "canary-by-header-value": (s, value) => void (s.canary.header &&= { ...s.canary.header, value }),
  "canary-by-header-pattern": (s, value) =>
    void (s.canary.header &&= { ...s.canary.header, pattern: new Pattern(value) }),
  "canary-by-cookie": (s, value) => void (s.canary.cookie = value),
  "canary-weight": number((s, value) => void (s.canary.weight = value)),
  "canary-weight-total": number((s, value) => void (s.canary.total = value)),
  "proxy-body-size": (s, value) => void (s.limits.bodyBytes = parseSize(value)),
  "proxy-connect-timeout": number((s, value) => void (s.limits.connectMs = value * 1000)),
  "proxy-read-timeout": number((s, value) => void (s.limits.readMs = value * 1000)),
  // The read timeout also covers a pod that stops reading the request body.
  "proxy-send-timeout": number(() => {}),
  "enable-access-log": bool((s, value) => void (s.logged = value)),
};

/**
 * The annotations that only tune nginx's buffering. This proxy streams bodies, so they are ignored.
 */
const BUFFER_TUNING =
  /^(proxy-(buffer|request-buffering|max-temp-file)|client-body-buffer-size|websocket-services$)/;
/**
 * Annotations that restrict access. If one isn't supported, the Ingress must not be served without
 * it.
 */
const ACCESS_CONTROL =
  /^(auth-|satisfy$|enable-modsecurity$|modsecurity-|enable-owasp|(server|configuration)-snippet$)/;

/**
 * Parses the ingress-nginx annotations. Invalid and unsupported ones are reported in `problems`.
 */
export function readAnnotations(annotations: Readonly<Record<string, string>> = {}): {
  settings: Settings;
  problems: string[];
} {
  const settings = defaultSettings();
  const problems: string[] = [];

  for (const [name, read] of Object.entries(READERS)) {
    const value = annotations[PREFIX + name];
    if (value === undefined) continue;
    try {
      read(settings, value);
    } catch (error) {
      problems.push(
        `annotation ${PREFIX}${name}: invalid value "${value}": ${(error as Error).message}`,
      );
    }
  }

  for (const key of Object.keys(annotations)) {
    const name = key.startsWith(PREFIX) ? key.slice(PREFIX.length) : undefined;
    if (name === undefined || name in READERS || BUFFER_TUNING.test(name)) continue;
    const deniesAll = ACCESS_CONTROL.test(name);
    if (deniesAll) settings.denyAll = `The annotation ${key} is not supported.`;
    const effect = deniesAll
      ? "so all requests are refused with 503, because it may protect the pods"
      : "and has no effect";
    problems.push(`annotation ${key} is not supported, ${effect}`);
  }

  return { settings, problems };
}
