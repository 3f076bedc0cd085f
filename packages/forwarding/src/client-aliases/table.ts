import { formatCidr, getIpFamily, type IpFamily, type IpRange } from "@flotilla/base";
import { ALIASES, getAliasRange } from "./aliases.ts";

/** nftables match expressions, per IP family. */
export type Exceptions = Readonly<Record<IpFamily, readonly string[]>>;

export interface Translation {
  /** Client CIDRs, each translated by a single prefix rule. */
  ranges: readonly IpRange[];
  /** [alias, client IP] pairs of all other clients. */
  clients: readonly (readonly [string, string])[];
  /** Connections to masquerade instead of preserving the client IP. */
  exceptions: Exceptions;
}

const TABLE = "flotilla-clients";
const NAMES = {
  IPv4: { ip: "ip", type: "ipv4_addr", bits: 32 },
  IPv6: { ip: "ip6", type: "ipv6_addr", bits: 128 },
};

/** Returns the nft script that replaces the table of an IP family. */
export function buildTableScript(
  family: IpFamily,
  { ranges, clients, exceptions }: Translation,
): string {
  const { ip, type, bits } = NAMES[family];
  const elements = clients
    .filter(([alias]) => getIpFamily(alias) === family)
    .map(([alias, client]) => `${alias} : ${client}`);

  const rules = [
    `${ip} saddr != ${ALIASES[family]} accept`,
    ...exceptions[family].map((condition) => `${condition} masquerade`),
    ...ranges
      .filter((range) => range.bits === bits)
      .map(
        (range) =>
          `${ip} saddr ${formatCidr(getAliasRange(range))} snat ${ip} prefix to ${formatCidr(range)}`,
      ),
    `snat to ${ip} saddr map @clients`,
    "masquerade",
  ];

  return `table ${ip} ${TABLE} {
}
delete table ${ip} ${TABLE}
table ${ip} ${TABLE} {
  map clients { type ${type} : ${type}; ${elements.length > 0 ? `elements = { ${elements.join(", ")} }` : ""}
  }
  chain postrouting {
    type nat hook postrouting priority 90;
    ${rules.join("\n    ")}
  }
}
`;
}
