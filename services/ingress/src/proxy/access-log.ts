import type { Call } from "./call.ts";
import { getHeader } from "./call.ts";

/** The result of a request, for the access log. */
export interface Outcome {
  code: number;
  sentBytes: number;
  tookMs: number;
  nowMs: number;
  /** The pod that responded, if any. */
  pod?: { service: string; port: number; address: string; tookMs: number; code: number };
}

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** Formats a time for the access log, such as "19/Dec/2026:22:15:00 +0000". */
function logTime(nowMs: number): string {
  const [date, time] = new Date(nowMs).toISOString().split(/[T.]/) as [string, string];
  const [year, month, day] = date.split("-");
  return `${day}/${MONTHS[Number(month) - 1]}/${year}:${time} +0000`;
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3);
/** Escapes text for the access log. Control characters and quotes could forge lines or fields. */
const safe = (text: string): string =>
  text.replace(
    /[\0-\x1f"\\\x7f]/g,
    (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );

/** Writes a line in the format of ingress-nginx, so that tools for its log can read ours. */
export function logLine(call: Call, outcome: Outcome): string {
  const { request } = call;
  const { pod } = outcome;
  const requestLine = safe(
    `${request.method} ${call.url.path}${call.url.search} HTTP/${request.httpVersion}`,
  );
  const field = (name: string) => safe(getHeader(request, name) ?? "-");
  return [
    `${call.client} - ${safe(call.user ?? "-")} [${logTime(outcome.nowMs)}] "${requestLine}" ${outcome.code} ${outcome.sentBytes}`,
    `"${field("referer")}" "${field("user-agent")}" ${getHeader(request, "content-length") ?? 0} ${seconds(outcome.tookMs)}`,
    `[${pod ? `${pod.service.replace("/", "-")}-${pod.port}` : ""}] []`,
    pod ? `${pod.address} ${outcome.sentBytes} ${seconds(pod.tookMs)} ${pod.code}` : "- - - -",
    call.id,
  ].join(" ");
}
