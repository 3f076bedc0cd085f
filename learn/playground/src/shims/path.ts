// The subset of node:path that the components use in a browser, for etcd's files on its simulated
// disk.
export const join = (...parts: string[]): string =>
  parts
    .filter((part) => part !== "")
    .join("/")
    .replace(/\/{2,}/g, "/");
/** Resolves "." and ".." segments where possible. */
export function normalize(path: string): string {
  const root = path.startsWith("/") ? "/" : "";
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    const hasParent = parts.length > 0 ? parts.at(-1) !== ".." : root !== "";
    if (part === ".." && hasParent) {
      parts.pop();
    } else {
      parts.push(part);
    }
  }
  const end = path.endsWith("/") ? "/" : "";
  return parts.length > 0 ? root + parts.join("/") + end : root || `.${end}`;
}
export const dirname = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf("/")));
