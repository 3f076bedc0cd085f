/**
 * Rewrites the commands in a message so that they can be copied. Messages, including flotillad's,
 * contain commands such as "flotilla start worker1" in backquotes or after a colon. Each gets the
 * executable name that the user typed, and the flags that it lacks to select the same cluster.
 * @param flags as in `Settings.selectionFlags`
 */
export function rewriteHints(text: string, command: string, flags: readonly string[]): string {
  return text.replaceAll(/(: |`)flotilla ([a-z][^`;,)\n]*)/g, (_, before: string, rest: string) => {
    const missing = flags.filter((flag) => !rest.includes(`${flag.split(" ")[0]} `));
    return `${before}${[command, rest, ...missing].join(" ")}`;
  });
}

/**
 * Adds the project's name to the Compose commands in a message. Without it, they could act on
 * another project in the same directory.
 * @param removal as in `HostEnvironment`
 */
export function addComposeProject(text: string, removal: string | undefined): string {
  const prefix = /^docker compose -p \S+ /.exec(removal ?? "")?.[0];
  if (!prefix) return text;
  return text.replaceAll(/(?<=: |&& )docker compose (?!-)/g, () => prefix);
}
