import { apiError } from "@flotilla/api";

/** Each port needs two channels, and a channel's number is one byte. */
const MAX_PORTS = 128;

/**
 * Returns the ports of a query such as ?ports=80&ports=443 or ?ports=80,443.
 * @throws ApiError BadRequest
 */
export function parsePorts(query: URLSearchParams): number[] {
  const texts = query.getAll("ports").flatMap((text) => text.split(","));
  if (texts.length === 0) throw apiError("BadRequest", 'query parameter "ports" is required');
  if (texts.length > MAX_PORTS) {
    throw apiError("BadRequest", `at most ${MAX_PORTS} ports can be forwarded at once`);
  }
  return texts.map((text) => {
    const port = Number(text);
    if (!/^\d+$/.test(text) || port > 65_535) {
      throw apiError("BadRequest", `unable to parse ${JSON.stringify(text)} as a port`);
    }
    if (port < 1) throw apiError("BadRequest", `port ${JSON.stringify(text)} must be > 0`);
    return port;
  });
}
