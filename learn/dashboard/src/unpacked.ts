import { fromBase64 } from "@flotilla/base";

/** Unpacks what is packed in an element of this file. */
export function unpacked(selector: string): Response {
  const packed = fromBase64(document.querySelector(selector)!.textContent!);
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")));
}
