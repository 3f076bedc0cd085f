import type { IncomingMessage } from "node:http";
import { normalizeHost } from "@flotilla/cluster-spec/service-proxy/index.ts";

/**
 * Returns the host of the site whose script, form or frame initiated the request, or "" if it is
 * hidden. Returns undefined if the user initiated it: by following a link, typing the URL, or
 * running a client such as curl.
 *
 * The same-origin policy alone would let any site open WebSockets, submit forms, and read whatever
 * an application exposes to all origins.
 */
export function initiatingSite({
  method = "",
  headers,
}: Pick<IncomingMessage, "method" | "headers">): string | undefined {
  const {
    origin,
    referer,
    upgrade,
    "sec-fetch-mode": mode = "navigate",
    "sec-fetch-dest": destination = "document",
  } = headers;
  const isNavigation =
    /^(GET|HEAD)$/.test(method) &&
    !upgrade &&
    !origin &&
    mode === "navigate" &&
    destination === "document";
  if (isNavigation) return undefined;

  const from = origin ?? referer;
  if (from === undefined) return headers["sec-fetch-site"] === "cross-site" ? "" : undefined;
  // Local files and sandboxed frames have the origin "null", which has no host.
  return normalizeHost(/^\w+:\/\/([^/]+)/.exec(from)?.[1]);
}
