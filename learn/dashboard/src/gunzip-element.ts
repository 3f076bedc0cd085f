import { fromBase64 } from "@flotilla/base";

/** Decodes and gunzips the base64 content of an element. */
export function gunzipElement(selector: string): Response {
  const packed = fromBase64(document.querySelector(selector)!.textContent);
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")));
}
