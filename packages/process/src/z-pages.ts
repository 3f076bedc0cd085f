import {
  type Clock,
  GIT_VERSION,
  KUBERNETES_MAJOR,
  KUBERNETES_MINOR,
  rfc3339,
} from "@flotilla/base";
import type { Page } from "./pages.ts";

const WARNING =
  "Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.";
const VERSION = `${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}`;
/** These prefixes have many subpaths, which say nothing about the component's state. */
const NOT_LISTED = new Set(["", "api", "apis", "openapi", "openid", ".well-known", "index.html"]);

/**
 * Serves /statusz and /flagz, which report a component's version, uptime and flags (KEP-4827,
 * KEP-4828). They are plain text, or JSON for clients that request the full media type: `Accept:
 * application/json;g=config.k8s.io;v=v1beta1;as=Statusz`.
 */
export class ZPages {
  private readonly clock: Clock;
  private readonly component: string;
  private readonly flags: Readonly<Record<string, string>>;
  private readonly startedMs: number;

  /** @param flags the values of all flags, as they would be written on the command line */
  constructor(clock: Clock, component: string, flags: Readonly<Record<string, string>>) {
    this.clock = clock;
    this.component = component;
    this.flags = flags;
    this.startedMs = clock.now();
  }

  /**
   * Returns undefined for other paths.
   * @param accept the request's header Accept
   * @param paths all paths that this component serves
   */
  page(path: string, accept: string | undefined, paths: readonly string[]): Page | undefined {
    if (path === "/flagz") {
      return this.respond("Flagz", accept, () => this.flagsText(), { flags: this.flags });
    }
    if (path !== "/statusz") return undefined;
    const listed = [...new Set(paths.map((each) => each.split("/")[1] ?? ""))].filter(
      (name) => !NOT_LISTED.has(name),
    );
    const shown = listed.sort().map((name) => `/${name}`);
    const uptimeSeconds = Math.floor((this.clock.now() - this.startedMs) / 1000);
    return this.respond("Statusz", accept, () => this.statusText(uptimeSeconds, shown), {
      startTime: rfc3339(this.startedMs),
      uptimeSeconds,
      goVersion: "", // as in /version: this is not a Go binary
      binaryVersion: GIT_VERSION.slice(1),
      emulationVersion: VERSION,
      paths: shown,
    });
  }

  private respond(
    kind: string,
    accept: string | undefined,
    text: () => string,
    fields: object,
  ): Page {
    const format = formatFor(kind, accept);
    if (format === "text") return { code: 200, body: text() };
    if (format === undefined) {
      const json = `application/json;g=config.k8s.io;v=v1beta1;as=${kind}`;
      return {
        code: 406,
        body: `media type not acceptable, must be one of: text/plain, ${json}\n`,
      };
    }
    const body = JSON.stringify({
      kind,
      apiVersion: "config.k8s.io/v1beta1",
      metadata: { name: this.component },
      ...fields,
    });
    return { code: 200, type: "application/json", body };
  }

  private flagsText(): string {
    const lines = Object.entries(this.flags).map(([name, value]) => `${name}=${value}\n`);
    return `\n${this.component} flags\n${WARNING}\n\n${lines.sort().join("")}`;
  }

  private statusText(uptimeSeconds: number, paths: readonly string[]): string {
    const hours = Math.floor(uptimeSeconds / 3600);
    const minutes = Math.floor(uptimeSeconds / 60) % 60;
    const seconds = uptimeSeconds % 60;
    const two = (n: number) => String(n).padStart(2, "0");
    return `
${this.component} statusz
${WARNING}

Started: ${new Date(this.startedMs).toUTCString()}
Up: ${hours} hr ${two(minutes)} min ${two(seconds)} sec
Node version: ${process.version}
Binary version: ${GIT_VERSION.slice(1)}
Emulation version: ${VERSION}
Paths: ${paths.join(" ")}
`;
  }
}

/**
 * Chooses the first format that the client accepts. JSON must be requested with all its parameters.
 */
function formatFor(kind: string, accept = "text/plain"): "text" | "json" | undefined {
  for (const range of accept.split(",")) {
    const [type = "", ...rest] = range.split(";").map((part) => part.trim());
    if (["text/plain", "text/*", "*/*"].includes(type)) return "text";
    const requested = ["g=config.k8s.io", "v=v1beta1", `as=${kind}`];
    if (type === "application/json" && requested.every((parameter) => rest.includes(parameter))) {
      return "json";
    }
  }
  return undefined;
}
