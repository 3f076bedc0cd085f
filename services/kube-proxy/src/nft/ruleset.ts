import { createHash } from "node:crypto";
import type { IpFamily } from "@flotilla/base";

/** The families of tables in nftables: "ip" for IPv4, and "ip6" for IPv6. */
export type TableFamily = "ip" | "ip6";

/** A set or map of nftables. Its elements can change without touching the rules that use it. */
export interface NftSet {
  type: string;
  elements: ReadonlySet<string>;
  /**
   * Further properties. Elements that the rules themselves add to a dynamic set are not in
   * `elements`.
   */
  properties?: string;
}

export interface Ruleset {
  /** Name of the tables. */
  table: string;
  /** Sets by "family name". */
  sets: ReadonlyMap<string, NftSet>;
  /** The chains of each table. Only these families have a table. */
  chains: ReadonlyMap<TableFamily, string>;
}

/** The nftables keywords of an IP family. */
export interface Layer {
  family: IpFamily;
  table: TableFamily;
  address: string;
}
const IPV4: Layer = { family: "IPv4", table: "ip", address: "ipv4_addr" };
const IPV6: Layer = { family: "IPv6", table: "ip6", address: "ipv6_addr" };
export const buildLayers = (families: readonly IpFamily[]): Layer[] =>
  [IPV4, IPV6].filter(({ family }) => families.includes(family));

export const chain = (name: string, lines: readonly string[]): string =>
  [
    `chain ${name} {`,
    ...lines.map((line) => `  ${line}${line.startsWith("type ") ? ";" : ""}`),
    "}",
  ].join("\n");

/** Hashes a string to a short name, since nftables limits the length of names. */
export const digest = (text: string): string =>
  createHash("sha1").update(text).digest("hex").slice(0, 12);
