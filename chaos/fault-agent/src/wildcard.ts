/**
 * Makes a test for texts that match a pattern as a whole. `*` stands for any characters, and `?` for one. A regular expression would
 * need exponential time for a pattern with many stars; this only ever returns to the last star.
 */
export function wildcard(pattern: string): (text: string) => boolean {
  return (text) => {
    let inPattern = 0;
    let inText = 0;
    let star: { inPattern: number; inText: number } | undefined;
    while (inText < text.length) {
      const wanted = pattern[inPattern];
      if (wanted === "*") {
        inPattern += 1;
        star = { inPattern, inText };
      } else if (wanted === "?" || wanted === text[inText]) {
        inPattern += 1;
        inText += 1;
      } else if (star) {
        star.inText += 1;
        ({ inPattern, inText } = star);
      } else return false;
    }
    while (pattern[inPattern] === "*") inPattern += 1;
    return inPattern === pattern.length;
  };
}
