import { DEFAULT_NAME } from "./select-cluster.ts";

/**
 * Rewrites the commands in a message so that they can be copied. Messages, including flotillad's,
 * contain commands such as "flotilla start worker1" in backquotes or after a colon. Each gets the
 * executable name that the user typed and the cluster's name.
 */
export function rewriteHints(text: string, command: string, cluster: string): string {
  const flag = cluster === DEFAULT_NAME ? "" : ` --name ${cluster}`;
  return text.replaceAll(/(: |`)flotilla ([a-z][^`;,)\n]*)/g, (_, before: string, rest: string) => {
    return `${before}${command} ${rest}${rest.includes("--name ") ? "" : flag}`;
  });
}
