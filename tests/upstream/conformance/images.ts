// Builds the suite's images for hosts that can't pull them. They contain the suite's own binaries
// and Debian packages. BusyBox replaces nginx.
import { createHash } from "node:crypto";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createCa } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { ok } from "../../support/run.ts";
import { unpackPackages } from "./debian.ts";
import { type Image, type Layer, writeLayout } from "./layout.ts";

/**
 * Debian packages with the commands that the specs and drivers call in agnhost, in the image for
 * DNS and in those of drivers.
 */
const TOOLS = [
  "bash",
  "bind9-dnsutils",
  "coreutils",
  "curl",
  "dash",
  "findutils",
  "grep",
  "gzip",
  "hostname",
  "iperf",
  "iproute2",
  "libc-bin",
  "mawk",
  "mount",
  "net-tools",
  "netcat-openbsd",
  "sed",
  "tar",
  "util-linux",
  "wget",
];

/** The binaries from which images are made. If one is missing, the nodes pull all images. */
export const IMAGE_BINARIES = ["agnhost", "nonewprivs", "sample-apiserver"];

/**
 * The suite's drivers for storage and devices. Their images are only made if the binaries are
 * there.
 */
const DRIVER_BINARIES = [
  "csi-attacher",
  "csi-external-health-monitor-controller",
  "csi-node-driver-registrar",
  "csi-provisioner",
  "csi-resizer",
  "csi-snapshotter",
  "hostpathplugin",
  "livenessprobe",
];

/** The suite makes pods busy with it, to see whether autoscalers notice. */
const CONSUMER_BINARIES = ["resource-consumer", "consume-cpu"];

/**
 * It sends packets that connection tracking doesn't expect. A spec checks that the proxy drops
 * them.
 */
const PACKET_BINARY = "regression-issue-74839";

/**
 * Builds all images that can be built here, unless `cache` already has them. Returns their
 * directory.
 * @param named the images that the suite references, with registry and tag
 */
export async function makeImages(
  programs: string,
  cache: string,
  named: readonly string[],
  log: (text: string) => void,
): Promise<string> {
  const source = readFileSync(fileURLToPath(import.meta.url));
  const versions = [...IMAGE_BINARIES, ...DRIVER_BINARIES, ...CONSUMER_BINARIES, PACKET_BINARY].map(
    (name) => statSync(join(programs, name), { throwIfNoEntry: false })?.mtimeMs,
  );
  const key = createHash("sha256")
    .update([source, named, versions].join("\n"))
    .digest("hex")
    .slice(0, 12);
  const dir = join(cache, `images-${key}`);
  if (existsSync(dir)) return dir;
  const kinds = imageKinds(programs, cache);
  const images = named.flatMap((image) => {
    const [, name = "", kind = ""] =
      /^registry\.k8s\.io\/((?:e2e-test-images\/|sig-storage\/|build-image\/)?([^/:]+):.+)/.exec(
        image,
      ) ?? [];
    return kinds[kind] ? [{ name, ...kinds[kind] }] : [];
  });
  log(`making ${images.length} images`);
  await writeLayout(images, dir);
  return dir;
}

/**
 * Returns the file that tells the suite to name images of this registry instead of upstream's
 * (KUBE_TEST_REPO_LIST).
 */
export const registryList = (host: string): string =>
  [
    `promoterE2eRegistry: ${host}/e2e-test-images`,
    `buildImageRegistry: ${host}/build-image`,
    `gcRegistry: ${host}`,
    `gcEtcdRegistry: ${host}`,
    `sigStorageRegistry: ${host}/sig-storage`,
    "",
  ].join("\n");

function imageKinds(programs: string, cache: string): Record<string, Omit<Image, "name">> {
  const debian = (root: string, packages: string[]) =>
    unpackPackages(packages, root, join(cache, "packages"));
  const addBinary = (root: string, name: string, path: string, mode = 0o755) => {
    mkdirSync(join(root, path, ".."), { recursive: true });
    copyFileSync(join(programs, name), join(root, path));
    chmodSync(join(root, path), mode);
  };

  const busybox: Layer = {
    async fill(root) {
      await debian(root, ["busybox-static", "bash-static"]);
      for (const applet of (await ok(join(root, "bin/busybox"), ["--list"])).split("\n")) {
        const path = join(root, "bin", applet);
        if (applet !== "sh" && !existsSync(path)) symlinkSync("/bin/busybox", path);
      }
      writeFileSync(join(root, "bin/sh"), SHELL, { mode: 0o755 });
    },
  };
  const tools: Layer = { fill: (root) => debian(root, TOOLS) };

  const agnhost: Layer = {
    async fill(root) {
      addBinary(root, "agnhost", "agnhost");
      symlinkSync("agnhost", join(root, "agnhost-2"));
      const { cert, key } = createCa("localhost", { nowMs: Date.now(), random: systemRandom });
      writeFileSync(join(root, "localhost.crt"), cert);
      writeFileSync(join(root, "localhost.key"), key);
      mkdirSync(join(root, "uploads"));

      // Specs use `[[ … ]]` with sh, which BusyBox has and Debian's sh lacks.
      mkdirSync(join(root, "usr/local/bin"), { recursive: true });
      writeFileSync(join(root, "usr/local/bin/[["), `#!/bin/bash\ntest "\${@:1:$#-1}"\n`, {
        mode: 0o755,
      });

      mkdirSync(join(root, "etc"));
      writeFileSync(
        join(root, "etc/passwd"),
        "root:x:0:0:root:/root:/bin/sh\nuser-defined-in-image:x:1000:1000::/:/bin/sh\n",
      );
      const groups = [
        "root:x:0:",
        "user-defined-in-image:x:1000:",
        "group-defined-in-image:x:50000:user-defined-in-image",
        "",
      ];
      writeFileSync(join(root, "etc/group"), groups.join("\n"));
      // A spec reads this file from a volume, and expects the name of the system from which
      // upstream makes the image.
      writeFileSync(
        join(root, "etc/os-release"),
        'PRETTY_NAME="Debian packages in place of Alpine Linux"\n',
      );
    },
  };

  const onBusybox = (fill: Layer["fill"], config: Image["config"]) => ({
    layers: [busybox, { fill }],
    config: {
      Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
      ...config,
    },
  });

  /** An image that serves the name of a picture, as the suite's update demo expects it. */
  const picture = (name: string) => ({
    layers: [
      tools,
      agnhost,
      {
        fill: (root: string) =>
          writeFileSync(join(root, "data.json"), `{\n  "image": "${name}.jpg"\n}\n`),
      },
    ],
    config: { Entrypoint: ["/agnhost"], Cmd: ["test-webserver"] },
  });

  const drivers = DRIVER_BINARIES.filter((name) => existsSync(join(programs, name))).map((name) => {
    const binaryLayer: Layer = { fill: (root) => addBinary(root, name, name) };
    return [name, { layers: [tools, binaryLayer], config: { Entrypoint: [`/${name}`] } }] as const;
  });
  const consumer: Layer = {
    async fill(root) {
      await debian(root, ["dash", "stress"]);
      addBinary(root, "resource-consumer", "consumer");
      addBinary(root, "consume-cpu", "consume-cpu/consume-cpu");
    },
  };
  const hasConsumer = CONSUMER_BINARIES.every((name) => existsSync(join(programs, name)));

  return {
    ...Object.fromEntries(drivers),
    ...(existsSync(join(programs, PACKET_BINARY)) && {
      [PACKET_BINARY]: {
        layers: [{ fill: (root: string) => addBinary(root, PACKET_BINARY, PACKET_BINARY) }],
        config: { Entrypoint: [`/${PACKET_BINARY}`] },
      },
    }),
    ...(hasConsumer && {
      "resource-consumer": { layers: [consumer], config: { Entrypoint: ["/consumer"] } },
    }),
    agnhost: { layers: [tools, agnhost], config: { Entrypoint: ["/agnhost"], Cmd: ["pause"] } },
    busybox: { layers: [busybox], config: { Env: ["PATH=/bin"], Cmd: ["sh"] } },
    etcd: {
      layers: [
        {
          async fill(root) {
            await debian(root, ["dash", "etcd-server"]);
            mkdirSync(join(root, "usr/local/bin"), { recursive: true });
            symlinkSync("/usr/bin/etcd", join(root, "usr/local/bin/etcd"));
          },
        },
      ],
      config: { Cmd: ["etcd"] },
    },
    "distroless-iptables": {
      layers: [
        {
          fill: (root) =>
            debian(root, ["conntrack", "coreutils", "dash", "debianutils", "grep", "iptables"]),
        },
      ],
      config: { Cmd: ["sh"] },
    },
    "glibc-dns-testing": { layers: [tools], config: { Cmd: ["bash"] } },
    "ipc-utils": { layers: [tools], config: { Cmd: ["bash"] } },
    kitten: picture("kitten"),
    nautilus: picture("nautilus"),
    nginx: onBusybox(fillWebServer, { Cmd: ["nginx"] }),
    // The binary belongs to root and has the setuid bit, so it runs as root unless no_new_privs
    // prevents this. A spec checks that.
    nonewprivs: onBusybox((root) => addBinary(root, "nonewprivs", "usr/local/bin/nnp", 0o6755), {
      Cmd: ["nnp"],
    }),
    nonroot: { layers: [busybox], config: { Env: ["PATH=/bin"], Cmd: ["sh"], User: "1234" } },
    pause: {
      layers: [{ fill: (root) => addBinary(root, "agnhost", "pause") }],
      config: { Entrypoint: ["/pause", "pause"] },
    },
    "sample-apiserver": {
      layers: [{ fill: (root) => addBinary(root, "sample-apiserver", "sample-apiserver") }],
      config: { Entrypoint: ["/sample-apiserver"] },
    },
  };
}

/**
 * Debian's BusyBox drops variables with unusual names, which upstream's passes on. Bash does, too,
 * but it words errors differently.
 */
const SHELL = `#!/bin/bash-static
if /bin/busybox env | /bin/busybox grep -qv '^[A-Za-z_][A-Za-z_0-9]*='; then exec -a "$0" /bin/bash-static "$@"; fi
exec -a "$0" /bin/busybox "$@"
`;

function fillWebServer(root: string): void {
  const dir = "/usr/share/nginx/html";
  mkdirSync(join(root, dir), { recursive: true });
  writeFileSync(join(root, dir, "index.html"), "<html><body><h1>It works!</h1></body></html>\n");
  mkdirSync(join(root, "usr/local/bin"), { recursive: true });
  const script = [
    "#!/bin/ash",
    "# The first process of a container gets no signal that it doesn't handle.",
    `trap 'kill "$server"; exit 0' TERM INT QUIT`,
    `busybox httpd -f -vv -p 80 -h ${dir} & server=$!`,
    'wait "$server"',
    "",
  ];
  writeFileSync(join(root, "usr/local/bin/nginx"), script.join("\n"), { mode: 0o755 });
}
