/** Unpacks what is packed in an element of this file. */
export function unpacked(selector: string): Response {
  const packed = Uint8Array.from(atob(document.querySelector(selector)!.textContent!), (char) => char.charCodeAt(0));
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")));
}
