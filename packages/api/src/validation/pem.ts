/** A PEM block with its label, its headers, and its content. */
const PEM_BLOCK =
  /^-----BEGIN (.*)-----[ \t\r]*\n((?:\w[\w-]*:.*\r?\n)*)([A-Za-z0-9+/=\s]*)-----END \1-----/gm;

/** Returns the PEM blocks (RFC 7468) in a field of bytes. Their content is still base64. */
export const parsePemBlocks = (base64: string) =>
  [...decodeBase64(base64).matchAll(PEM_BLOCK)].map(([, label, headers, content]) => ({
    label,
    headers,
    content: content?.trim(),
  }));

function decodeBase64(text: string): string {
  try {
    return atob(text);
  } catch {
    // atob only fails for text that isn't base64.
    return "";
  }
}
