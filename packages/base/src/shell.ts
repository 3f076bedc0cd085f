/** Quotes a word for sh. */
export const shellQuote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/**
 * Escapes text for a container's `command` or `args`, in which the kubelet expands `$(NAME)` and
 * turns `$$` into `$`.
 */
export const escapeContainerArg = (text: string): string => text.replaceAll("$", () => "$$");
