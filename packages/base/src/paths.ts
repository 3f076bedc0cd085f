/** Returns whether an absolute, normalized path is `directory` or inside it. */
export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);
