import { BlockList, isIP } from "node:net";

/** Compiled CIDR lists. The keys belong to rules, so entries are garbage collected with them. */
const compiled = new WeakMap<readonly string[], BlockList>();

/** Returns whether an address is in one of the networks, given as CIDRs or single IPs. */
export function isWithin(networks: readonly string[], address: string): boolean {
  let list = compiled.get(networks);
  if (!list) {
    list = new BlockList();
    for (const network of networks) {
      const [ip = "", bits] = network.split("/");
      const version = isIP(ip) === 6 ? "ipv6" : "ipv4";
      if (bits === undefined) {
        list.addAddress(ip, version);
      } else {
        list.addSubnet(ip, Number(bits), version);
      }
    }
    compiled.set(networks, list);
  }
  return list.check(address, isIP(address) === 6 ? "ipv6" : "ipv4");
}

export function isNetwork(text: string): boolean {
  const [ip = "", bits, ...more] = text.split("/");
  const size = { 4: 32, 6: 128 }[isIP(ip)];
  return (
    size !== undefined &&
    more.length === 0 &&
    (bits === undefined || (/^\d+$/.test(bits) && Number(bits) <= size))
  );
}
