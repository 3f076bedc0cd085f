/**
 * Replaces $(NAME) by the value of the variable. Unknown names stay as they are, and $$ stands for
 * $. This is Kubernetes' own syntax, not the shell's.
 */
export function expand(text: string, values: Pick<ReadonlyMap<string, string>, "get">): string {
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (match, name: string | undefined) => {
    if (name === undefined) return "$";
    return values.get(name) ?? match;
  });
}
