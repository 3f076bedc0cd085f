import type {
  Affinity,
  Canary,
  Cors,
  ExternalAuth,
  Limits,
  Protocol,
  RateLimit,
  Redirect,
} from "../routing/route.ts";

/** The parsed annotations of an Ingress. */
export interface Settings {
  appRoot?: string;
  useRegex: boolean;
  rewriteTarget?: string;
  upstreamHost?: string;
  forwardedPrefix?: string;
  aliases: string[];
  /** Whether "www.example.com" redirects to "example.com", or vice versa. */
  fromToWww?: boolean;
  sslRedirect: boolean;
  forceSslRedirect: boolean;
  redirect?: Redirect;
  protocol: Protocol;
  allow?: string[];
  deny?: string[];
  /** Per-client limits: requests per second, requests per minute, and concurrent requests. */
  rate: { second?: number; minute?: number; open?: number; burst: number; exempt?: string[] };
  bandwidth: { perSecondBytes: number; afterBytes: number };
  /**
   * The Service that handles requests when there are no endpoints, and replaces responses with one
   * of `errorCodes`.
   */
  defaultBackend?: string;
  errorCodes: number[];
  auth: { type?: string; secret?: string; isMap: boolean; realm: string };
  externalAuth?: ExternalAuth;
  cors: Cors & { enabled: boolean };
  affinity?: true;
  cookie: {
    name: string;
    path: string;
    expires?: string;
    maxAge?: string;
    domain?: string;
    sameSite?: string;
    secure: boolean;
  };
  canary: Omit<Canary, "backend" | "probability"> & {
    enabled: boolean;
    weight: number;
    total: number;
  };
  limits: Limits;
  logged: boolean;
  /** Set if an access control annotation can't be applied. All requests are then denied. */
  denyAll?: string;
}

/** Returns the defaults of ingress-nginx. */
export const defaultSettings = (): Settings => ({
  useRegex: false,
  aliases: [],
  sslRedirect: true,
  forceSslRedirect: false,
  protocol: "http",
  rate: { burst: 5 },
  bandwidth: { perSecondBytes: 0, afterBytes: 0 },
  errorCodes: [],
  auth: { isMap: false, realm: "" },
  cors: {
    enabled: false,
    origins: ["*"],
    methods: "GET, PUT, POST, DELETE, PATCH, OPTIONS",
    headers:
      "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization",
    credentials: true,
    maxAgeSeconds: 1_728_000,
  },
  cookie: { name: "INGRESSCOOKIE", path: "/", secure: false },
  canary: { enabled: false, weight: 0, total: 100 },
  limits: { bodyBytes: 1 << 20, connectMs: 5_000, readMs: 60_000 },
  logged: true,
});

export function parseAffinity({ affinity, cookie }: Settings): Affinity | undefined {
  if (!affinity) return undefined;
  const { name, path, expires, maxAge, domain, sameSite, secure } = cookie;
  const parts = [
    `Path=${path}`,
    ...(maxAge ? [`Max-Age=${maxAge}`] : expires ? [`Max-Age=${expires}`] : []),
    ...(domain ? [`Domain=${domain}`] : []),
    ...(sameSite ? [`SameSite=${sameSite}`] : []),
    "HttpOnly",
  ];
  return {
    cookie: name,
    attributes: parts.map((part) => `; ${part}`).join(""),
    secure: secure ? "always" : "with-tls",
  };
}

/**
 * Converts the rate settings to rate limits. As in ingress-nginx, a burst may have several times as
 * many requests as the limit.
 */
export function parseRateLimits({
  rate: { second, minute, burst, exempt },
}: Settings): RateLimit[] | undefined {
  const limits = [
    ...(second ? [{ perSecond: second, burst: second * burst, exempt }] : []),
    ...(minute ? [{ perSecond: minute / 60, burst: minute * burst, exempt }] : []),
  ];
  return limits.length > 0 ? limits : undefined;
}
