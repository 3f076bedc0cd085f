import type { IncomingMessage } from "node:http";
import { hostOf } from "@flotilla/cluster-spec/service-proxy/index.ts";

/**
 * Returns the host of the web site whose script, form or frame asks for something, or "" if it hides its name. Returns undefined if nobody
 * asks in the name of the user: they came by a link, by typing the address, or with a program such as curl.
 *
 * The same-origin policy alone would let all web sites open WebSockets, send forms, and read what a program allows all origins to read.
 */
export function askingSite({ method = "", headers }: Pick<IncomingMessage, "method" | "headers">): string | undefined {
  const { origin, referer, upgrade, "sec-fetch-mode": mode = "navigate", "sec-fetch-dest": place = "document" } = headers;
  if (/^(GET|HEAD)$/.test(method) && !upgrade && !origin && mode === "navigate" && place === "document") return undefined;
  const from = origin ?? referer;
  if (from === undefined) return headers["sec-fetch-site"] === "cross-site" ? "" : undefined;
  return hostOf(/^\w+:\/\/([^/]+)/.exec(from)?.[1]); // files and protected frames have the origin "null"
}
