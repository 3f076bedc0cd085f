/** Checks of the kernel's features, and of this user's permission to use them. */
import { getDistribution, getProxyMode, usesHostDocker } from "@flotilla/cluster-spec";
import { DELEGATION_PROBLEMS } from "@flotilla/supervisor";
import { type Binary, installCommand } from "./binaries.ts";
import type { HostFacts, Sysctl } from "./facts.ts";
import { KERNEL_FEATURES, type KernelFeatureName } from "./kernel-features.ts";
import { error, ok, skipped, type Verdict, warning } from "./report.ts";

const REQUIRED: readonly Binary[] = ["ip", "nsenter", "unshare"];

const AS_ROOT = "Or run flotilla as root, or use Docker Compose (docs/guides/docker.md).";

export function tools({ binaries }: HostFacts): Verdict {
  const missing = REQUIRED.filter((name) => !binaries.has(name));
  if (missing.length > 0) {
    return error(`this host has no ${missing.join(", ")}`, installCommand(binaries, missing));
  }
  return ok(REQUIRED.join(", "));
}

/** The sysctl values that deny user namespaces, and values that allow them. */
const RESTRICTIONS: readonly { sysctl: Sysctl; denies: string; allows: string; message: string }[] =
  [
    {
      sysctl: "user.max_user_namespaces",
      denies: "0",
      allows: "15000",
      message: "user namespaces are disabled",
    },
    {
      sysctl: "kernel.unprivileged_userns_clone",
      denies: "0",
      allows: "1",
      message: "only root may create user namespaces",
    },
    {
      sysctl: "kernel.apparmor_restrict_unprivileged_userns",
      denies: "1",
      allows: "0",
      message:
        "AppArmor restricts unprivileged user namespaces, as it does by default since Ubuntu 24.04",
    },
  ];

export function namespaces({ namespaces, isRoot, sysctls, binaries }: HostFacts): Verdict {
  if (!binaries.has("unshare")) return skipped("needs unshare");
  if (namespaces.state === "created") {
    return ok(isRoot ? "running as root" : "running rootless, in a user namespace");
  }
  if (isRoot) {
    return error(
      `root can't create network and mount namespaces here (${namespaces.error})`,
      "In a container, add: --cap-add NET_ADMIN --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined",
    );
  }

  const restriction = RESTRICTIONS.find(({ sysctl, denies }) => sysctls[sysctl] === denies);
  if (!restriction) {
    return error(
      `this user can't create a user namespace (${namespaces.error})`,
      "In a container, add: --security-opt seccomp=unconfined --security-opt apparmor=unconfined",
      AS_ROOT,
    );
  }

  const setting = `${restriction.sysctl}=${restriction.allows}`;
  return error(
    restriction.message,
    `Allow them for all users: sudo sysctl -w ${setting}`,
    `To keep that after a reboot: echo ${setting} | sudo tee -a /etc/sysctl.d/60-flotilla.conf`,
    AS_ROOT,
  );
}

export function subordinateIds({ isRoot, subordinateIdsProblem, binaries }: HostFacts): Verdict {
  if (isRoot) return skipped("only needed without root");
  if (!subordinateIdsProblem) return ok("containers can run as any user");
  return warning(
    `containers can only run as root, because ${subordinateIdsProblem}. Images that change to another user fail, such as nginx and most databases`,
    ...(binaries.has("newuidmap") ? [] : [installCommand(binaries, ["newuidmap"])]),
    "If /etc/subuid doesn't list you: sudo usermod --add-subuids 100000-165535 --add-subgids 100000-165535 $USER",
    "Then run `flotilla stop` and `flotilla start`.",
  );
}

/**
 * Returns the instructions for loading kernel modules. WSL 2 runs Microsoft's kernel, whose older
 * versions have no loadable modules.
 */
function loadModules({ kernel }: HostFacts, modules: readonly string[]): string[] {
  const modprobe = `sudo modprobe -a ${modules.join(" ")}`;
  return /microsoft/i.test(kernel)
    ? ["Update WSL's kernel, in PowerShell: wsl --update; wsl --shutdown", `Then: ${modprobe}`]
    : [modprobe];
}

export function networkModules(facts: HostFacts): Verdict {
  if (facts.namespaces.state !== "created" || !facts.binaries.has("ip")) {
    return skipped("needs namespaces and ip");
  }
  const missing = facts.namespaces.missingFeatures.filter(
    (name) => name === "veth" || name === "bridge",
  );
  if (missing.length > 0) {
    return error(
      `the kernel can't create ${missing.join(" and ")} interfaces`,
      ...loadModules(facts, missing),
    );
  }
  return ok("veth, bridge");
}

export function nftables(facts: HostFacts): Verdict {
  const { binaries, namespaces } = facts;
  const { title, effect, modules } = KERNEL_FEATURES.nat;
  if (!binaries.has("nft")) {
    return warning(
      `nft is not installed, so ${effect}`,
      installCommand(binaries, ["nft", "iptables"]),
    );
  }
  if (!binaries.has("iptables")) {
    return warning(
      "iptables is not installed, so pods with a hostPort fail",
      installCommand(binaries, ["iptables"]),
    );
  }
  if (namespaces.state !== "created") return skipped("needs namespaces");
  if (!namespaces.missingFeatures.includes("nat")) return ok("NAT rules can be loaded");
  return warning(`the kernel lacks ${title}, so ${effect}`, ...loadModules(facts, modules));
}

/** Returns the features without which the cluster's kube-proxy can't serve any Service. */
function listProxyFeatures({ spec }: HostFacts): KernelFeatureName[] {
  // On blank nodes, the user chooses the mode later.
  if (spec.blank || getProxyMode(spec) !== "nftables") return [];
  const isOwnProxy = getDistribution(spec).capabilities.userspaceProxy;
  return ["connectionTracking", "reject", isOwnProxy ? "hash" : "upstreamProxy"];
}

export function kernelFeatures(facts: HostFacts): Verdict {
  const { binaries, namespaces, spec } = facts;
  const canProbe = namespaces.state === "created" && binaries.has("nft");
  if (!canProbe || namespaces.missingFeatures.includes("nat")) return skipped("needs nftables");

  // The checks network-modules and docker report those that are left out here.
  const missing: KernelFeatureName[] = namespaces.missingFeatures
    .filter((name) => name !== "veth" && name !== "bridge" && name !== "dockerNetworks")
    .filter((name) => name !== "upstreamProxy" || spec.upstream);
  if (missing.length === 0) {
    return ok("NetworkPolicies, kube-proxy's nftables mode and network faults have what they need");
  }

  const features = missing.map((name) => KERNEL_FEATURES[name]);
  const message = features
    .map(({ title, effect }) => `the kernel lacks ${title}, so ${effect}`)
    .join("; ");
  const remedy = loadModules(
    facts,
    features.flatMap(({ modules }) => modules),
  );
  if (missing.includes("upstreamProxy")) {
    remedy.push("Or choose its other mode: --kube-proxy-flag proxy-mode=iptables");
  }
  const breaksServices = listProxyFeatures(facts).some((name) => missing.includes(name));
  return breaksServices ? error(message, ...remedy) : warning(message, ...remedy);
}

export function tun(facts: HostFacts): Verdict {
  const { tunError, isRoot } = facts;
  if (!tunError) return ok("/dev/net/tun can be opened");
  const effect = `faults that delay or corrupt packets fail${isRoot ? "" : ", and pods reach neither this host nor the Internet"}`;
  const message = `/dev/net/tun can't be opened (${tunError}), so ${effect}`;
  if (tunError === "EACCES") return warning(message, "sudo chmod 666 /dev/net/tun");
  if (tunError === "EPERM") return warning(message, "In a container, add: --device /dev/net/tun");
  const create =
    "If the device is still missing: sudo mkdir -p /dev/net && sudo mknod -m 666 /dev/net/tun c 10 200";
  return warning(message, ...loadModules(facts, ["tun"]), create);
}

export function fuse(facts: HostFacts): Verdict {
  const { fuseError, isRoot } = facts;
  if (!isRoot) return skipped("only used with root");
  if (!fuseError) return ok("/dev/fuse can be opened");
  const message = `/dev/fuse can't be opened (${fuseError}), so most disk faults fail`;
  return fuseError === "EPERM"
    ? warning(message, "In a container, add: --device /dev/fuse")
    : warning(message, ...loadModules(facts, ["fuse"]));
}

export function userModeNetwork({ isRoot, binaries }: HostFacts): Verdict {
  if (isRoot) return skipped("only needed without root");
  const found = ["slirp4netns", "pasta"].find((name) => binaries.has(name));
  if (found) return ok(found);
  return warning(
    "pods reach neither this host nor the Internet, because without root that needs slirp4netns or pasta",
    installCommand(binaries, ["slirp4netns"]),
    "Then run `flotilla up` again.",
  );
}

export function selinux({ selinux }: HostFacts): Verdict {
  if (selinux !== "enforcing") return ok(selinux);
  return warning(
    "SELinux is enforcing, and Flotilla doesn't label volumes, so containers may be denied access to them",
    "If pods fail with `permission denied`, look for denials: sudo ausearch -m avc -ts recent",
    "To only log them until the next reboot: sudo setenforce 0",
  );
}

const DELEGATION_REMEDIES: Record<keyof typeof DELEGATION_PROBLEMS, string> = {
  "no-cgroup-v2":
    "Add to the kernel's command line, and reboot: systemd.unified_cgroup_hierarchy=1",
  "no-user-instance":
    "Log in as this user instead of using su or sudo, or run: sudo loginctl enable-linger $USER",
  "no-user-bus": "Install the package dbus-user-session, and log in again.",
  "no-controllers":
    "sudo mkdir -p /etc/systemd/system/user@.service.d && printf '[Service]\\nDelegate=cpu memory pids\\n' | sudo tee /etc/systemd/system/user@.service.d/delegate.conf && sudo systemctl daemon-reload",
};

export function cgroups({ cgroups, delegation, spec }: HostFacts): Verdict {
  const { version, controllers, isWritable } = cgroups;
  const effect = `CPU and memory limits are not enforced${usesHostDocker(spec) ? " for pods of the process runtime" : ""}`;
  const missing = ["cpu", "memory"].filter((name) => !controllers.includes(name));
  if (missing.length > 0) {
    return warning(
      `${effect}, because these cgroup controllers are unavailable: ${missing.join(", ")}`,
      `Add to the kernel's command line, and reboot: ${missing.map((name) => `cgroup_enable=${name}`).join(" ")}`,
      "In a container, the engine must delegate them: with rootless Docker or Podman, set Delegate=cpu memory pids for user@.service.",
    );
  }
  if (isWritable) return ok(`v${version}, CPU and memory limits are enforced`);
  if (delegation === "available") {
    return ok("v2, delegated by systemd, CPU and memory limits are enforced");
  }
  if (!delegation) {
    return warning(
      `${effect}, because /sys/fs/cgroup is read-only`,
      "sudo mount -o remount,rw /sys/fs/cgroup",
    );
  }
  return warning(
    `${effect}, because ${DELEGATION_PROBLEMS[delegation]}`,
    DELEGATION_REMEDIES[delegation],
    "Or run flotilla as root, or use Docker Compose (docs/guides/docker.md).",
  );
}
