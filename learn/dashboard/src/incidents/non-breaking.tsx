/** Keeps each number and its unit on one line. */
export const nonBreaking = (text: string) =>
  text
    .split(/(\d[\d.,]* (?:ms|s|min)\b)/)
    .map((part, at) => (at % 2 === 0 ? part : <span class="quantity">{part}</span>));
