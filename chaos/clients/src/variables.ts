/** Replaces each `$(NAME)` that has a value, as Kubernetes does in a container's arguments. */
export const expand = (text: string, variables: Record<string, string | undefined>): string =>
  text.replace(/\$\((\w+)\)/g, (reference, name: string) => variables[name] ?? reference);
