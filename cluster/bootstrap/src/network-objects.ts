// What the kubelet, kube-proxy and the overlay create in a host's network, and how `reset` removes
// it.
import { readFileSync, writeFileSync } from "node:fs";
import { allCaptures } from "@flotilla/base";
import { FORWARDING, needsForwarding } from "@flotilla/forwarding/ip-forwarding.ts";
import { run } from "@flotilla/process/command.ts";

const LINKS = ["cni0", "flotilla.1", "services0"];
const TABLE =
  /^table \w+ (flotilla-(overlay|clients|policy|bridge-redirects|fault-\S+)|kube-proxy)$/;
const ALIAS_ROUTE = "local 240.0.0.0/4 dev lo";

const lines = async (script: string): Promise<string[]> =>
  (await run(["sh", "-c", script])).split("\n").filter(Boolean);

export const linkNames = (): string[] =>
  allCaptures(/^ *([^\s:]+):/gm, readFileSync("/proc/net/dev", "utf8"), 1).map(([name]) => name);

export const isForwarding = (): boolean => readFileSync(FORWARDING, "utf8").trim() === "1";

/**
 * Lists the objects that have the names that Flotilla uses, such as "link cni0" and "table ip
 * kube-proxy".
 */
export async function networkObjects(): Promise<string[]> {
  const tables = await lines("! command -v nft >/dev/null || nft list tables");
  const routes = await lines("! command -v ip >/dev/null || ip -4 route show table all");
  return [
    ...linkNames()
      .filter((name) => LINKS.includes(name))
      .map((name) => `link ${name}`),
    ...tables.filter((line) => TABLE.test(line)),
    ...(routes.some((line) => line.startsWith(ALIAS_ROUTE)) ? [`route ${ALIAS_ROUTE}`] : []),
  ];
}

/** Removes one of the objects. The kernel removes routes together with their interfaces. */
export async function removeNetworkObject(object: string): Promise<void> {
  const [kind = "", ...args] = object.split(" ");
  await run(
    kind === "table" ? ["nft", "delete", "table", ...args] : ["ip", kind, "delete", ...args],
  );
}

/**
 * Removes our rules, identified by the overlay's comment or by kube-proxy's priority and routing
 * table.
 */
export async function removeMarkedRules(): Promise<void> {
  await run(["sh", "-c", REMOVE_RULES]);
}

const REMOVE_RULES = `
if command -v iptables-save >/dev/null; then
  iptables-save 2>/dev/null | grep '^-A FORWARD .*--comment "\\?flotilla-pod-network"\\? ' | sed 's/^-A/-D/' | while read -r rule; do
    eval "iptables -w $rule"
  done
fi
ip rule list | grep '^9600:.* lookup 9600' | while read -r _; do ip rule delete priority 9600 lookup 9600; done`;

/**
 * Turns IP forwarding off, unless containers, virtual machines or clusters of `flotilla up` have
 * come to depend on it.
 */
export function stopForwarding(): void {
  if (isForwarding() && !linkNames().some(needsForwarding)) writeFileSync(FORWARDING, "0");
}
