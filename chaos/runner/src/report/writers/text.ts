/** A labeled line of a report, such as "Proxy mode: nftables". */
export type Fact = [label: string, text: string];

export const formatFacts = (facts: readonly Fact[], indent = "  "): string =>
  facts.map(([label, text]) => `${indent}${label}: ${text}\n`).join("");
