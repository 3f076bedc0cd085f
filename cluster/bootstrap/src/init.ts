import { readFileSync } from "node:fs";
import { join } from "node:path";
import { GIT_VERSION } from "@flotilla/base";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import {
  ADMIN_BINDING,
  applyAddons,
  clusterInfo,
  ENCRYPTION_KEY,
  kubeadmConfig,
  kubeletConfigObjects,
} from "@flotilla/cluster-spec/addons/index.ts";
import { type BootstrapToken, createBootstrapToken } from "@flotilla/pki";
import { writeCredentials } from "./certificates.ts";
import { foreignKeyChecks } from "./claim.ts";
import { BOOTSTRAP_PERMISSIONS, putAll } from "./cluster-objects.ts";
import {
  controlPlaneChecks,
  createClient,
  markControlPlanePhase,
  waitForControlPlane,
  writeManifests,
} from "./control-plane.ts";
import type { ClusterSettings, MachineDeps } from "./dependencies.ts";
import { joinText } from "./join-command.ts";
import { type HostLayout, hostLayout, KUBERNETES } from "./layout.ts";
import { phase } from "./output.ts";
import { fileAvailable, isRoot, runChecks } from "./preflight.ts";
import { createCertificateKey, uploadCertificates } from "./shared-certificates.ts";
import { tokenSecret } from "./tokens.ts";

export interface InitOptions extends ClusterSettings {
  nodeName: string;
  /** The API server's advertise address. */
  address: string;
  certificateNames: readonly string[];
  token: BootstrapToken | undefined;
  tokenTtlMs: number;
  skipTokenPrint: boolean;
  /**
   * Whether to upload the shared certificates for joining control plane nodes. They expire
   * after two hours, as in kubeadm.
   */
  uploadCerts: boolean;
  /** The key that encrypts uploaded certificates. Generated if undefined. */
  certificateKey: string | undefined;
  ignored: readonly string[];
}

/** The AES-256 key size, for the pod network. */
const KEY_BYTES = 32;

/** Makes this host the first control plane of a new cluster, with the phases of `kubeadm init`. */
export async function init(deps: MachineDeps, options: InitOptions): Promise<void> {
  const { terminal, clock, machine } = deps;
  const layout = hostLayout(options.nodeName);
  const node = { name: options.nodeName, address: options.address };
  const { encryptPodNetwork } = options;
  const spec = machine.buildSpec(node, options);
  const token = options.token ?? createBootstrapToken(deps.random);
  const certificateKey = options.uploadCerts
    ? (options.certificateKey ?? createCertificateKey(deps.random))
    : undefined;

  terminal.print(`[init] Using Kubernetes version: ${GIT_VERSION}`);
  await phase("preflight", () => preflight(deps, layout, options));
  await phase("preflight", () => machine.claim(node.name, "control-plane"));
  await phase("certs", () => writeCredentials(deps, spec, options.certificateNames));

  terminal.print(`[control-plane] Using manifest folder ${JSON.stringify(layout.host.manifests)}`);
  await phase("control-plane", () => writeManifests(deps, layout, spec));

  const configuration = machine.formatKubeletConfiguration(spec);
  await phase("kubelet-start", () => machine.startKubelet({ node, configuration, spec }));

  const client = createClient(deps, "super-admin.conf");
  try {
    await phase("wait-control-plane", () => {
      const dir = JSON.stringify(layout.host.manifests);
      terminal.print(
        `[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods from directory ${dir}`,
      );
      return waitForControlPlane(deps, spec);
    });

    // As in kubeadm, the first phase that uses the API authorizes admin.conf, whichever that is.
    let adminBinding: Promise<void> | undefined;
    const apiPhase: typeof phase = (name, run) =>
      phase(name, async () => {
        adminBinding ??= putAll(client, clock, [ADMIN_BINDING]);
        await adminBinding;
        return run();
      });

    await apiPhase("upload-config", async () => {
      terminal.print(
        '[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace',
      );
      await putAll(client, clock, [{ ...kubeadmConfig(spec), kind: "ConfigMap" }]);
      terminal.print(
        '[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system with the configuration for the kubelets in the cluster',
      );
      await putAll(client, clock, kubeletConfigObjects(configuration));
    });

    await phase("upload-certs", async () => {
      if (certificateKey) {
        await uploadCertificates(deps, client, certificateKey);
      } else {
        terminal.print("[upload-certs] Skipping phase. Please see --upload-certs");
      }
    });
    await apiPhase("mark-control-plane", () => markControlPlanePhase(deps, client, node.name));
    await apiPhase("bootstrap-token", () => createToken(deps, client, options, spec, token));
    await apiPhase("addon", async () => {
      if (encryptPodNetwork) await putAll(client, clock, [encryptionKey(deps)]);
      await installAddons(deps, client, spec);
    });
  } finally {
    client.close();
  }

  terminal.print(doneText(deps, options, token, certificateKey));
}

async function preflight(
  { terminal, machine }: MachineDeps,
  layout: HostLayout,
  { nodeName, ignored }: InitOptions,
): Promise<void> {
  terminal.print("[preflight] Running pre-flight checks");
  await runChecks([isRoot], ignored, terminal);
  const checks = [
    ...controlPlaneChecks(layout),
    fileAvailable(join(KUBERNETES, "kubelet.conf")),
    ...machine.listChecks(nodeName),
    ...foreignKeyChecks(layout, { downloadsCAs: false }),
  ];
  await runChecks(checks, ignored, terminal);
}

async function createToken(
  { clock, terminal, program }: MachineDeps,
  client: ApiClient,
  { tokenTtlMs, skipTokenPrint }: InitOptions,
  spec: ClusterSpec,
  token: BootstrapToken,
): Promise<void> {
  const note = (line: string) => terminal.print(`[bootstrap-token] ${line}`);
  if (!skipTokenPrint) note(`Using token: ${token.id}.${token.secret}`);
  note("Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles");
  const description = `The default bootstrap token generated by '${program} init'.`;
  await putAll(client, clock, [
    tokenSecret({ token, ttlMs: tokenTtlMs, description }, clock.now()),
  ]);

  note("Configured RBAC rules to allow Node Bootstrap tokens to get nodes");
  note(
    "Configured RBAC rules to allow Node Bootstrap tokens to post CSRs in order for nodes to get long term certificate credentials",
  );
  note(
    "Configured RBAC rules to allow the csrapprover controller automatically approve CSRs from a Node Bootstrap Token",
  );
  note(
    "Configured RBAC rules to allow certificate rotation for all node client certificates in the cluster",
  );
  await putAll(client, clock, BOOTSTRAP_PERMISSIONS);

  note('Creating the "cluster-info" ConfigMap in the "kube-public" namespace');
  const metadata = { name: "cluster-info", namespace: "kube-public" };
  await putAll(client, clock, [
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: { kubeconfig: publicKubeconfig(spec) },
    } as object,
  ]);
}

/** Returns the kubeconfig for the public cluster-info ConfigMap. */
const publicKubeconfig = (spec: ClusterSpec): string =>
  clusterInfo(readFileSync(join(KUBERNETES, "admin.conf"), "utf8"), spec.loadBalancer);

const encryptionKey = ({ random }: MachineDeps): object => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: ENCRYPTION_KEY, namespace: "kube-system" },
  data: { key: Buffer.from(random.bytes(KEY_BYTES)).toString("base64") },
});

/**
 * The number of DNS replicas. Each replica needs its own node, so the second one starts once
 * another host has joined.
 */
const DNS_REPLICAS = 2;

async function installAddons(
  { clock, terminal, machine }: MachineDeps,
  client: ApiClient,
  spec: ClusterSpec,
): Promise<void> {
  const params = { ...machine.getAddonConfig(spec), dnsReplicas: DNS_REPLICAS };
  await applyAddons(client, clock, params, {
    kubeconfig: publicKubeconfig(spec),
    config: JSON.stringify(spec),
  });
  for (const name of ["DNS", "kube-proxy", ...(spec.disableDefaultCNI ? [] : ["pod-network"])]) {
    terminal.print(`[addons] Applied essential addon: ${name}`);
  }
}

function doneText(
  { program, machine }: MachineDeps,
  { skipTokenPrint, controlPlaneEndpoint }: InitOptions,
  token: BootstrapToken,
  certificateKey: string | undefined,
): string {
  const access = loadKubeconfig(join(KUBERNETES, "admin.conf"), (path) =>
    readFileSync(path, "utf8"),
  );
  const params = {
    access,
    token: skipTokenPrint ? "<value withheld>" : `${token.id}.${token.secret}`,
  };
  const more = controlPlaneEndpoint
    ? `\n${controlPlaneText(program, joinText(program, { ...params, certificateKey: certificateKey ?? "" }), certificateKey)}`
    : "";
  return `
Your Kubernetes control-plane has initialized successfully!

To start using your cluster, you need to run the following as a regular user:

  mkdir -p $HOME/.kube
  sudo cp -i ${KUBERNETES}/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

Alternatively, if you are the root user, you can run:

  export KUBECONFIG=${KUBERNETES}/admin.conf

${machine.networkNote}
${more}
Then you can join any number of worker nodes by running the following on each as root:

${joinText(program, params)}
`;
}

function controlPlaneText(
  program: string,
  command: string,
  certificateKey: string | undefined,
): string {
  if (!certificateKey) {
    return `You can now join any number of control-plane nodes by copying certificate authorities
and service account keys on each node and then running the following as root:

  ${command}
`;
  }
  return `You can now join any number of control-plane nodes running the following command on each as root:

  ${command}

Please note that the certificate-key gives access to cluster sensitive data, keep it secret!
As a safeguard, uploaded-certs will be deleted in two hours; If necessary, you can use
"${program} init phase upload-certs --upload-certs" to reload certs afterward.
`;
}
