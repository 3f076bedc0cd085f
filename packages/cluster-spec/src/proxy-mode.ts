// The proxy mode is stored as a flag of kube-proxy, however the user has set it.
import { type DistributionSpec, getDistribution } from "./distribution.ts";
import type { ComponentFlags } from "./flags.ts";

interface ProxyModeSpec extends DistributionSpec {
  readonly flags?: ComponentFlags;
}

/** Returns "userspace" or "nftables", or another mode that upstream's kube-proxy was given. */
export const getProxyMode = (spec: ProxyModeSpec): string =>
  spec.flags?.["kube-proxy"]?.["proxy-mode"] ??
  (getDistribution(spec).capabilities.userspaceProxy ? "userspace" : "nftables");

const withProxyMode = (flags: ComponentFlags | undefined, mode: string): ComponentFlags => ({
  ...flags,
  "kube-proxy": { ...flags?.["kube-proxy"], "proxy-mode": mode },
});

/** Returns the spec with nftables in place of the userspace mode. */
export const withKernelProxy = <Spec extends ProxyModeSpec>(spec: Spec): Spec =>
  getProxyMode(spec) === "userspace"
    ? { ...spec, flags: withProxyMode(spec.flags, "nftables") }
    : spec;
