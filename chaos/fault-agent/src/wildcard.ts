/**
 * Compiles a glob into a predicate that matches entire strings. `*` matches any characters, and `?`
 * matches one. A regular expression could take exponential time with many stars; this only
 * backtracks to the last star.
 */
export function wildcard(pattern: string): (text: string) => boolean {
  return (text) => {
    let inPattern = 0;
    let inText = 0;
    let star: { inPattern: number; inText: number } | undefined;
    while (inText < text.length) {
      const patternChar = pattern[inPattern];
      if (patternChar === "*") {
        inPattern += 1;
        star = { inPattern, inText };
      } else if (patternChar === "?" || patternChar === text[inText]) {
        inPattern += 1;
        inText += 1;
      } else if (star) {
        star.inText += 1;
        ({ inPattern, inText } = star);
      } else {
        return false;
      }
    }
    while (pattern[inPattern] === "*") inPattern += 1;
    return inPattern === pattern.length;
  };
}
