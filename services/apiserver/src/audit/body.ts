import { type Definitions, decodeAs, parseJson } from "@flotilla/api";
import { readYaml } from "@flotilla/api/decode/yaml-text.ts";
import { beforeFirst } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import { isMutating } from "../request/request-info.ts";

const PROTOBUF = "application/vnd.kubernetes.protobuf";

/**
 * Captures the body when the handler reads it. Auditing never reads a body itself: the body of a
 * rejected request may never arrive, and the body of a proxied request must go to the backend.
 */
export function captureBody(call: Call): () => Uint8Array | undefined {
  if (!call.info.isResource || !isMutating(call.info)) return () => undefined;
  let captured: Uint8Array | undefined;
  const read = call.body.bind(call);
  call.body = async () => (captured = await read());
  return () => captured;
}

/**
 * Returns the body for the event, with YAML and Protobuf converted to JSON, or undefined if it is
 * empty or can't be decoded.
 */
export function decodeRequestBody(
  definitions: Pick<Definitions, "find">,
  call: Call,
  bytes: Uint8Array | undefined,
): unknown {
  if (!bytes || bytes.length === 0) return undefined;
  const mediaType = beforeFirst(call.contentType ?? "", ";")
    .trim()
    .toLowerCase();
  try {
    if (mediaType === PROTOBUF) return decoded(definitions, call, bytes);
    const text = Buffer.from(bytes).toString();
    return mediaType.endsWith("yaml") ? readYaml(text, false).tree : parseJson(text);
  } catch {
    // The response reports the decoding error; the event is written without the body.
    return undefined;
  }
}

function decoded(
  definitions: Pick<Definitions, "find">,
  { info, contentType }: Call,
  bytes: Uint8Array,
): unknown {
  const definition = definitions.find(info.group, info.version, info.resource);
  if (!definition || !contentType || info.subresource !== "") return undefined;
  return decodeAs(definition, bytes, { contentType, fieldValidation: "Ignore" }).object;
}
