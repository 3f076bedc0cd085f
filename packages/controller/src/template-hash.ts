const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

/**
 * Encodes a number or hash with letters that cannot form words, as upstream does for generated
 * names.
 */
export function safeEncode(text: string | number): string {
  return [...String(text)]
    .map((character) => ALPHABET[character.charCodeAt(0) % ALPHABET.length])
    .join("");
}

/**
 * Computes a short, stable hash of a pod template for names and labels: FNV-1a (32 bits) over its
 * canonical JSON. The values differ from upstream's pod-template-hash, which hashes Go's own dump
 * of the struct.
 */
export function templateHash(template: unknown, collisionCount = 0): string {
  const text = canonical(template) + (collisionCount > 0 ? `#${collisionCount}` : "");
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) {
    hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  }
  return safeEncode(hash);
}

/**
 * Returns whether two templates describe the same pod. Unlike `semanticEqual`, this distinguishes
 * "runAsUser: 0" from no runAsUser.
 */
export function sameTemplate(a: unknown, b: unknown): boolean {
  return canonical(a) === canonical(b);
}

/** Serializes a value as JSON with sorted keys and without fields that are null or undefined. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (value !== null && typeof value === "object") {
    const entries = Object.entries(value).filter(([, v]) => v !== undefined && v !== null);
    return `{${entries
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([k, v]) => `${JSON.stringify(k)}:${canonical(v)}`)
      .join(",")}}`;
  }
  return JSON.stringify(value) ?? "null";
}
