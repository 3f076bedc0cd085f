import { hostname } from "node:os";
import { join as joinPath } from "node:path";
import { FAILOVER_MODES } from "@flotilla/cluster-spec";
import { createBootstrapToken } from "@flotilla/pki";
import { Argument, Command, Option } from "commander";
import { CERTIFICATE_NAMES, checkExpiration } from "./certs.ts";
import { createClient } from "./control-plane.ts";
import type { HostDeps } from "./dependencies.ts";
import { addressToward } from "./host-address.ts";
import { printImages, saveImages } from "./image-archive.ts";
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
  parseList,
  parseNodeName,
  parseToken,
  parseUsages,
} from "./options.ts";
import { printPodNetwork } from "./pod-network.ts";
import { renewCertificates } from "./renew-certificates.ts";
import { reset } from "./reset.ts";
import { createCertificateKey, uploadCertificates } from "./shared-certificates.ts";
import { createToken, deleteTokens, printTokens } from "./token-commands.ts";

const DAY_MS = 86_400_000;
const DISCOVERY_TIMEOUT_MS = 300_000;
const ADMIN = joinPath(KUBERNETES, "admin.conf");
const IGNORE = [
  "--ignore-preflight-errors <checks>",
  "checks whose errors will be shown as warnings, such as Port-10250,DirAvailable--var-lib-etcd; all ignores errors from all checks",
] as const;

/**
 * The commands that turn hosts into nodes of a cluster. Options that exist in kubeadm have the same
 * names and defaults.
 */
export function hostCommands(deps: HostDeps, onVerbosity: (level: string) => void): Command {
  const program = new Command(deps.program).exitOverride();
  initCommand(program, deps);
  joinCommand(program, deps);
  tokenCommands(program, deps);
  configCommands(program, deps);
  certsCommands(program, deps);

  program
    .command("reset")
    .description(
      "Performs a best effort revert of changes made to this host by 'flotilla init' or 'flotilla join'.",
    )
    .option("-f, --force", "reset the node without prompting for confirmation")
    .option(...IGNORE, parseList)
    .action(({ force = false, ignorePreflightErrors = [] }) =>
      reset(deps, { force, ignored: ignorePreflightErrors }),
    );

  for (const command of allCommands(program)) {
    command.exitOverride().allowExcessArguments(false);
    command
      .option(
        "--v <level>",
        "number for the log level verbosity; from 5 on, errors have a stack trace",
      )
      .on("option:v", onVerbosity);
  }
  return program;
}

const allCommands = ({ commands }: Command): Command[] =>
  commands.flatMap((command) => [command, ...allCommands(command)]);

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

function initCommand(program: Command, deps: HostDeps): void {
  program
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
      "a stable address for the control plane, such as that of a load balancer. Without it, only workers can join",
      parseControlPlaneEndpoint,
    )
    .option("--node-name <name>", "specify the node name (default: the host name)", parseNodeName)
    .option(
      "--pod-network-cidr <range>",
      "pod CIDR; each node gets a /24 of it",
      cidrParser("pod"),
      "10.244.0.0/16",
    )
    .option(
      "--service-cidr <range>",
      "range of IP addresses for services",
      cidrParser("service"),
      "10.96.0.0/12",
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
    .action(async (args: string[], options) => {
      if (args.length > 0) return runPhase(deps, args.join(" "), options);
      if (options.certificateKey && !options.uploadCerts)
        throw new Error("cannot use --certificate-key without --upload-certs");
      checkCidrs(options.podNetworkCidr, options.serviceCidr);

      await init(deps, {
        nodeName: options.nodeName ?? defaultNodeName(),
        address: options.apiserverAdvertiseAddress ?? (await defaultAddress()),
        controlPlaneEndpoint: options.controlPlaneEndpoint ?? "",
        certificateNames: options.apiserverCertExtraSans ?? [],
        podSubnet: options.podNetworkCidr,
        serviceSubnet: options.serviceCidr,
        failover: options.failover,
        token: options.token,
        tokenTtlMs: options.tokenTtl ?? DAY_MS,
        skipTokenPrint: options.skipTokenPrint === true,
        uploadCerts: options.uploadCerts === true,
        encryptPodNetwork: options.encryptPodNetwork === true,
        certificateKey: options.certificateKey,
        ignored: options.ignorePreflightErrors ?? [],
      });
    });
}

async function runPhase(
  deps: HostDeps,
  args: string,
  { certificateKey }: { certificateKey?: string },
): Promise<void> {
  if (args !== "phase upload-certs")
    throw new Error(`'init ${args}': only 'init phase upload-certs' can be run by itself`);
  const client = createClient(deps, "admin.conf");
  await uploadCertificates(
    deps,
    client,
    certificateKey ?? createCertificateKey(deps.random),
  ).finally(() => client.close());
}

const UNSAFE =
  "using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-ca-cert-hash, or --discovery-token-unsafe-skip-ca-verification to continue";

function joinCommand(program: Command, deps: HostDeps): void {
  program
    .command("join")
    .argument("<api-server-endpoint>", "address of the API Server, host:port", parseEndpoint)
    .description(
      "Run this on any host that should join an existing cluster. 'flotilla init' and 'flotilla token create --print-join-command' print it with its options.",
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
      "--behind-nat",
      "this host is behind NAT: the other hosts reach it over the pod network, which must be encrypted",
    )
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
      if (!discoveryToken || !bootstrapToken)
        throw new Error(
          "the bootstrap token is invalid: pass --token, which 'flotilla token create' prints",
        );

      if (!options.controlPlane && (options.certificateKey || options.apiserverCertExtraSans))
        throw new Error(
          "cannot use --certificate-key or --apiserver-cert-extra-sans without --control-plane",
        );
      if (options.controlPlane && options.behindNat)
        throw new Error(
          "cannot use --behind-nat with --control-plane: all hosts have to reach a control plane",
        );

      const hashes = options.discoveryTokenCaCertHash ?? [];
      if (hashes.length === 0 && !options.discoveryTokenUnsafeSkipCaVerification)
        throw new Error(UNSAFE);

      await join(deps, {
        nodeName: options.nodeName ?? defaultNodeName(),
        endpoint,
        discoveryToken,
        bootstrapToken,
        hashes,
        discoveryTimeoutMs: options.discoveryTimeout ?? DISCOVERY_TIMEOUT_MS,
        address: options.apiserverAdvertiseAddress,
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
}

function configCommands(program: Command, deps: HostDeps): void {
  const config = program
    .command("config")
    .description("Manage images and manifests for use with kubeadm.");
  const images = config
    .command("images")
    .description(
      "Manage the images of the cluster's own pods, for hosts with another container runtime.",
    );
  images
    .command("list")
    .description("Print a list of these images.")
    .action(() => printImages(deps));
  images
    .command("save <file>")
    .description("Write these images to an archive, for 'ctr --namespace k8s.io images import'.")
    .action((file: string) => saveImages(deps, file));
  config
    .command("pod-network")
    .description(
      "Print the manifest of Flotilla's pod network, for 'kubectl apply -f -' in a cluster that kubeadm created.",
    )
    .option("--kubeconfig <file>", "the kubeconfig file to use when talking to the cluster", ADMIN)
    .action(({ kubeconfig }) => printPodNetwork(deps, kubeconfig));
}

function certsCommands(program: Command, deps: HostDeps): void {
  const certs = program
    .command("certs")
    .description("Commands related to handling Kubernetes certificates.");
  certs
    .command("check-expiration")
    .description("Check certificates expiration for this host.")
    .action(() => checkExpiration(deps));
  certs
    .command("renew")
    .addArgument(
      new Argument("<certificate>", "which certificate to renew").choices([
        "all",
        ...CERTIFICATE_NAMES,
      ]),
    )
    .description(
      "Renew certificates of a control plane, which its own CAs sign. Components that use them must be restarted.",
    )
    .option(
      "--restart",
      "restart kube-apiserver, kube-controller-manager, kube-scheduler, etcd and the kubelet afterwards",
    )
    .action((name: string, { restart = false }) => renewCertificates(deps, name, restart));
}

function tokenCommands(program: Command, deps: HostDeps): void {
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
      "print the full 'flotilla join' command needed to join the cluster using the token",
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
      if (certificateKey && !printJoinCommand)
        throw new Error("cannot use --certificate-key without --print-join-command");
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
