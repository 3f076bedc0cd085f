import { hostname } from "node:os";
import { join as joinPath } from "node:path";
import { FAILOVER_MODES } from "@flotilla/cluster-spec";
import { createBootstrapToken } from "@flotilla/pki";
import { readUserText } from "@flotilla/process/read-input.ts";
import { type Command, Option } from "commander";
import { createClient } from "./control-plane.ts";
import type { CommandDeps, Machine, MachineDeps } from "./dependencies.ts";
import { addressToward } from "./host-address.ts";
import { init } from "./init.ts";
import { join } from "./join.ts";
import { KUBERNETES } from "./layout.ts";
import {
  checkCidrs,
  cidrParser,
  parseAddress,
  parseCertificateKey,
  parseControlPlaneEndpoint,
  parseDurationFlag,
  parseEndpoint,
  parseKubernetesVersion,
  parseList,
  parseNodeName,
  parseToken,
  parseUsages,
} from "./options.ts";
import { wrapError } from "./output.ts";
import { reset } from "./reset.ts";
import { createCertificateKey, uploadCertificates } from "./shared-certificates.ts";
import { createToken, deleteTokens, printTokens } from "./token-commands.ts";

const DAY_MS = 86_400_000;
const DISCOVERY_TIMEOUT_MS = 300_000;
export const ADMIN = joinPath(KUBERNETES, "admin.conf");
const IGNORE = [
  "--ignore-preflight-errors <checks>",
  "checks whose errors will be shown as warnings, such as Port-10250,DirAvailable--var-lib-etcd; all ignores errors from all checks",
] as const;

/**
 * Adds `init`, `join`, `token` and `reset`. Options that exist in kubeadm have the same names and
 * defaults.
 */
export function addNodeCommands(program: Command, deps: MachineDeps): void {
  initCommand(program, deps);
  joinCommand(program, deps);
  tokenCommands(program, deps);

  program
    .command("reset")
    .description(
      `Performs a best effort revert of changes made to this host by '${deps.program} init' or '${deps.program} join'.`,
    )
    .option("-f, --force", "reset the node without prompting for confirmation")
    .option(...IGNORE, parseList)
    .action(({ force = false, ignorePreflightErrors = [] }) =>
      reset(deps, { force, ignored: ignorePreflightErrors }),
    );
}

/**
 * Checks the flags against the machine's fixed settings.
 * @throws Error if a flag contradicts what a blank node is
 */
function checkGiven({ given }: Machine, options: Record<string, string | undefined>): void {
  if (!given) return;

  const inClusterFile = (field: string) =>
    `For another one, create the nodes with networking.${field} in a cluster file`;
  const flags = [
    ["--node-name", options["nodeName"], given.name, "That is this node's name"],
    [
      "--apiserver-advertise-address",
      options["apiserverAdvertiseAddress"],
      given.address,
      "That is this node's address",
    ],
    ["--pod-network-cidr", options["podNetworkCidr"], given.podSubnet, inClusterFile("podSubnet")],
    ["--service-cidr", options["serviceCidr"], given.serviceSubnet, inClusterFile("serviceSubnet")],
  ];
  for (const [flag, value, expected, advice] of flags) {
    if (value !== undefined && value !== expected) {
      throw new Error(`${flag} must be ${expected}, not ${value}. ${advice}`);
    }
  }
}

const defaultAddress = (): Promise<string> =>
  addressToward().catch((cause) => {
    throw new Error(
      "unable to select an IP from default routes. Pass the address of this host with --apiserver-advertise-address",
      {
        cause,
      },
    );
  });

const defaultNodeName = (): string => hostname().toLowerCase();

function initCommand(program: Command, deps: MachineDeps): void {
  const { given, loadBalancer } = deps.machine;
  const command = program
    .command("init")
    .description(
      "Run this command in order to set up the Kubernetes control plane on this host. It prints the command for the other hosts.",
    )
    .option(
      "--apiserver-advertise-address <address>",
      "the IP address the API Server will advertise it's listening on (default: that of the default network interface)",
      parseAddress,
    )
    .option(
      "--apiserver-cert-extra-sans <names>",
      "extra names and addresses for the API Server's serving certificate",
      parseList,
    )
    .option(
      "--control-plane-endpoint <host:port>",
      `a stable address for the control plane, such as ${loadBalancer ? `the load balancer ${loadBalancer}` : "that of a load balancer"}. Without it, only workers can join`,
      parseControlPlaneEndpoint,
    )
    .option("--node-name <name>", "specify the node name (default: the host name)", parseNodeName)
    .option(
      "--pod-network-cidr <range>",
      "pod CIDR; each node gets a /24 of it",
      cidrParser("pod"),
      given?.podSubnet ?? "10.244.0.0/16",
    )
    .option(
      "--service-cidr <range>",
      "range of IP addresses for services",
      cidrParser("service"),
      given?.serviceSubnet ?? "10.96.0.0/12",
    )
    .option(
      "--token <token>",
      "the token to use for establishing bidirectional trust between nodes and control-plane nodes",
      parseToken,
    )
    .option(
      "--token-ttl <duration>",
      "the duration before the token is automatically deleted; 0: it never expires (default: 24h0m0s)",
      parseDurationFlag,
    )
    .option("--skip-token-print", "skip printing of the bootstrap token")
    .option("--config <file>", "path to a kubeadm configuration file, instead of these flags")
    .option(
      "--kubernetes-version <version>",
      "the version of the control plane; only this program's own is available",
      parseKubernetesVersion,
    )
    .option(
      "--upload-certs",
      "upload control-plane certificates to the kubeadm-certs Secret, encrypted",
    )
    .option(
      "--certificate-key <key>",
      "key used to encrypt these certificates: 64 hexadecimal digits (default: a new one)",
      parseCertificateKey,
    )
    .option(...IGNORE, parseList)
    .argument(
      "[phase...]",
      "'phase upload-certs' only uploads the certificates of a control plane that exists",
    )
    .hook("preAction", applyConfigFile)
    .action(async (args: string[], options) => {
      if (args.length > 0) return runPhase(deps, args.join(" "), options);
      if (options.certificateKey && !options.uploadCerts) {
        throw new Error("cannot use --certificate-key without --upload-certs");
      }
      checkGiven(deps.machine, options);
      checkCidrs(options.podNetworkCidr, options.serviceCidr);

      await init(deps, {
        nodeName: given?.name ?? options.nodeName ?? defaultNodeName(),
        address: given?.address ?? options.apiserverAdvertiseAddress ?? (await defaultAddress()),
        controlPlaneEndpoint: options.controlPlaneEndpoint ?? "",
        certificateNames: options.apiserverCertExtraSans ?? [],
        podSubnet: options.podNetworkCidr,
        serviceSubnet: options.serviceCidr,
        failover: given?.failover ?? options.failover,
        token: options.token,
        tokenTtlMs: options.tokenTtl ?? DAY_MS,
        skipTokenPrint: options.skipTokenPrint === true,
        uploadCerts: options.uploadCerts === true,
        encryptPodNetwork: options.encryptPodNetwork === true,
        certificateKey: options.certificateKey,
        ignored: options.ignorePreflightErrors ?? [],
      });
    });
  if (given) return;

  command
    .option(
      "--encrypt-pod-network",
      "encrypt the packets between the pods of different hosts, by AES-256-GCM",
    )
    .addOption(
      new Option(
        "--failover <speed>",
        "fast: shorter elections, leases and node timeouts than upstream's, and retries in kube-proxy",
      )
        .choices(FAILOVER_MODES)
        .default("default"),
    );
}

/** The flags that may accompany --config, as in kubeadm. */
const MIXABLE = [
  "config",
  "ignorePreflightErrors",
  "skipTokenPrint",
  "uploadCerts",
  "v",
  "nodeName",
];

/** Sets the options of `init` from the file that --config names. */
async function applyConfigFile(command: Command): Promise<void> {
  const path: string | undefined = command.getOptionValue("config");
  if (path === undefined) return;

  const isGiven = (option: Option) =>
    command.getOptionValueSource(option.attributeName()) === "cli";
  const mixed = command.options.filter(
    (option) => isGiven(option) && !MIXABLE.includes(option.attributeName()),
  );
  if (mixed.length > 0) {
    throw new Error(
      `can not mix '--config' with arguments [${mixed.map((option) => option.name()).join(" ")}]`,
    );
  }

  const { toInitFlags } = await import("./init-config.ts");
  const values = toInitFlags(readUserText(path), path);
  for (const option of command.options) {
    const value = values.get(option.long ?? "");
    if (value === undefined || isGiven(option)) continue;
    try {
      command.setOptionValue(option.attributeName(), option.parseArg?.(value, undefined));
    } catch (error) {
      throw wrapError(`${path}: invalid value ${JSON.stringify(value)}`, error);
    }
  }
}

async function runPhase(
  deps: MachineDeps,
  args: string,
  { certificateKey }: { certificateKey?: string },
): Promise<void> {
  if (args !== "phase upload-certs") {
    throw new Error(`'init ${args}': only 'init phase upload-certs' can be run by itself`);
  }
  const client = createClient(deps, "admin.conf");
  await uploadCertificates(
    deps,
    client,
    certificateKey ?? createCertificateKey(deps.random),
  ).finally(() => client.close());
}

const UNSAFE =
  "using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-ca-cert-hash, or --discovery-token-unsafe-skip-ca-verification to continue";

function joinCommand(program: Command, deps: MachineDeps): void {
  const { given } = deps.machine;
  const command = program
    .command("join")
    .argument("<api-server-endpoint>", "address of the API Server, host:port", parseEndpoint)
    .description(
      `Run this on any host that should join an existing cluster. '${deps.program} init' and '${deps.program} token create --print-join-command' print it with its options.`,
    )
    .option(
      "--token <token>",
      "use this token for both discovery-token and tls-bootstrap-token when those values are not provided",
      parseToken,
    )
    .option(
      "--discovery-token <token>",
      "the token used to validate cluster information fetched from the API server",
      parseToken,
    )
    .option(
      "--tls-bootstrap-token <token>",
      "the token used to temporarily authenticate with the control plane while joining the node",
      parseToken,
    )
    .option(
      "--discovery-token-ca-cert-hash <hash>",
      'validate that the root CA public key matches this hash (format: "<type>:<value>")',
      parseList,
    )
    .option(
      "--discovery-token-unsafe-skip-ca-verification",
      "allow joining without --discovery-token-ca-cert-hash pinning",
    )
    .option(
      "--discovery-timeout <duration>",
      "how long to wait for the control plane and its signature (default: 5m0s)",
      parseDurationFlag,
    )
    .option("--node-name <name>", "specify the node name (default: the host name)", parseNodeName)
    .option("--control-plane", "create a new control plane instance on this node")
    .option(
      "--certificate-key <key>",
      "use this key to decrypt the certificate secrets uploaded by init",
      parseCertificateKey,
    )
    .option(
      "--apiserver-advertise-address <address>",
      "the address of this host in the cluster (default: the one it has in the network of the control plane)",
      parseAddress,
    )
    .option(
      "--apiserver-cert-extra-sans <names>",
      "with --control-plane: extra names and addresses for the API Server's certificate",
      parseList,
    )
    .option(...IGNORE, parseList)
    .action(async (endpoint: string, options) => {
      const discoveryToken = options.discoveryToken ?? options.token;
      const bootstrapToken = options.tlsBootstrapToken ?? options.token;
      if (!discoveryToken || !bootstrapToken) {
        throw new Error(
          `the bootstrap token is invalid: pass --token, which '${deps.program} token create' prints`,
        );
      }

      if (!options.controlPlane && (options.certificateKey || options.apiserverCertExtraSans)) {
        throw new Error(
          "cannot use --certificate-key or --apiserver-cert-extra-sans without --control-plane",
        );
      }
      if (options.controlPlane && options.behindNat) {
        throw new Error(
          "cannot use --behind-nat with --control-plane: all hosts have to reach a control plane",
        );
      }

      checkGiven(deps.machine, options);
      const hashes = options.discoveryTokenCaCertHash ?? [];
      if (hashes.length === 0 && !options.discoveryTokenUnsafeSkipCaVerification) {
        throw new Error(UNSAFE);
      }

      await join(deps, {
        nodeName: given?.name ?? options.nodeName ?? defaultNodeName(),
        endpoint,
        discoveryToken,
        bootstrapToken,
        hashes,
        discoveryTimeoutMs: options.discoveryTimeout ?? DISCOVERY_TIMEOUT_MS,
        address: given?.address ?? options.apiserverAdvertiseAddress,
        behindNat: options.behindNat === true,
        controlPlane: options.controlPlane
          ? {
              certificateKey: options.certificateKey,
              certificateNames: options.apiserverCertExtraSans ?? [],
            }
          : undefined,
        ignored: options.ignorePreflightErrors ?? [],
      });
    });
  if (given) return;

  command.option(
    "--behind-nat",
    "this host is behind NAT: the other hosts reach it over the pod network, which must be encrypted",
  );
}

function tokenCommands(program: Command, deps: CommandDeps): void {
  const token = program
    .command("token")
    .description("Manage bootstrap tokens, with which hosts join the cluster.");

  const command = (usage: string, description: string) =>
    token
      .command(usage)
      .description(description)
      .option(
        "--kubeconfig <file>",
        "the kubeconfig file to use when talking to the cluster",
        ADMIN,
      );

  command(
    "create [token]",
    "This command will create a bootstrap token for you. If no [token] is given, a random one is generated.",
  )
    .option(
      "--print-join-command",
      `print the full '${deps.program} join' command needed to join the cluster using the token`,
    )
    .option(
      "--certificate-key <key>",
      "with --print-join-command: print the command that joins the cluster as a control plane",
      parseCertificateKey,
    )
    .option(
      "--ttl <duration>",
      "the duration before the token is automatically deleted; 0: it never expires (default: 24h0m0s)",
      parseDurationFlag,
    )
    .option("--description <text>", "a human friendly description of how this token is used")
    .option(
      "--usages <usages>",
      "the ways in which this token can be used: signing, authentication (default: both)",
      parseUsages,
    )
    .option(
      "--groups <groups>",
      "extra groups that this token will authenticate as when used for authentication",
      parseList,
    )
    .action((text: string | undefined, options) => {
      const {
        kubeconfig,
        printJoinCommand = false,
        certificateKey,
        ttl: ttlMs = DAY_MS,
        description,
        usages,
        groups,
      } = options;
      if (certificateKey && !printJoinCommand) {
        throw new Error("cannot use --certificate-key without --print-join-command");
      }
      const token = text === undefined ? undefined : parseToken(text);
      return createToken(deps, {
        kubeconfig,
        printJoinCommand,
        certificateKey,
        ttlMs,
        description,
        usages,
        groups,
        token,
      });
    });

  command("list", "This command will list all bootstrap tokens for you.").action(({ kubeconfig }) =>
    printTokens(deps, kubeconfig),
  );
  command(
    "delete <tokens...>",
    "This command will delete a list of bootstrap tokens for you, by their IDs or in full.",
  ).action((tokens: string[], { kubeconfig }) => deleteTokens(deps, kubeconfig, tokens));

  token
    .command("generate")
    .description("Generate and print a bootstrap token, but do not create it on the server.")
    .action(() => {
      const { id, secret } = createBootstrapToken(deps.random);
      deps.terminal.print(`${id}.${secret}`);
    });
}
