import { createHash } from "node:crypto";
import { basename, dirname, join } from "node:path";

const TEMPORARY_DIRECTORY = ".temporary";

/**
 * Paths of everything that belongs to one cluster; docs/design/interfaces.md lists the main
 * ones under "Files".
 */
export interface Layout {
  state: string;
  /** The user's directory of clusters, FLOTILLA_HOME. */
  home: string;
  /** Whether a command such as `flotilla check` has created the cluster for its own use. */
  isTemporary: boolean;
  /**
   * An ID that is unique per cluster on this host. The name isn't, because FLOTILLA_HOME can differ
   * between users and shells.
   */
  id: string;
  /** Name of the cgroup that contains all containers of the cluster, in every cgroup hierarchy. */
  cgroup: string;
  /** The cgroup of the systemd scope that contains `cgroup`. Only rootless clusters have one. */
  scope: string | undefined;
  clusterFile: string;
  controlSocket: string;
  /** Socket through which Flotilla's own tools reach a working API server. */
  apiSocket: string;
  forwardSocket: string;
  dnsSocket: string;
  /** File with the DNS names of the addresses that an isolated cluster has been given. */
  addressNames: string;
  /** Directory that all nodes can read. */
  shared: string;
  /** Directory with upstream's binaries, in a subdirectory for each release. */
  releases: string;
  /** Socket on which the relay receives the rules for LoadBalancer Services. */
  servicesSocket: string;
  /** Directory with the records and volumes of the simulated cloud. */
  cloud: string;
  /** Directory with the images and the configuration of the cluster's own registry. */
  registry: string;
  /** Socket on which flotillad pulls and removes images for the nodes. */
  imagesSocket: string;
  /** Socket of the cluster's own image registry. */
  registrySocket: string;
  /** Socket of the registry mirror from which containerd on each node pulls images. */
  mirrorSocket: string;
  /** File with the token that the mirror requires. */
  mirrorToken: string;
  /** Pulled images, shared by all clusters in `home`. A temporary cluster has its own. */
  imageStore: string;
  /**
   * Directory with the slots that limit concurrent container starts, shared by all nodes of all
   * clusters.
   */
  starts: string;
  /** File that exists while `flotilla up` or `start` waits for the cluster. Kubelets check it. */
  startingFile: string;
  /** File in which the user sets mirrors and certificates of registries. */
  registriesFile: string;
  run: string;
  namespaces: string;
  /** Directory with the sockets of the nodes' agents. */
  agents: string;
  agentSocket(node: string): string;
  /**
   * Returns the directory with a node's tools and their socket. Only this node can read it, and it
   * can't change it.
   */
  nodeTools(node: string): string;
  pki: string;
  images: string;
  logs: string;
  /** Directory with a subdirectory for each snapshot. */
  snapshots: string;
  /** The kubeconfig of users, and of the commands that they run. */
  adminKubeconfig: string;
  /** The kubeconfig of flotillad. It also works if RBAC is broken or the API is overloaded. */
  superAdminKubeconfig: string;
  node(name: string): NodeLayout;
  /** Returns the image that is mounted on a node's root directory, if nodes have disks. */
  nodeDisk(name: string): string;
}

export interface NodeLayout {
  root: string;
  kubernetes: string;
  manifests: string;
  pki: string;
  cniConf: string;
  etcdData: string;
  kubelet: string;
  cri: string;
  /** Directory with a subdirectory for each volume of the default StorageClass. */
  volumes: string;
  podLogs: string;
  logs: string;
  run: string;
  criSocket: string;
}

/**
 * Returns the directory with the container start slots. It doesn't depend on FLOTILLA_HOME, since
 * all clusters on a host share its CPUs.
 */
function startSlotsDir(): string {
  const uid = process.getuid?.() ?? 0;
  return uid === 0 ? "/run/flotilla/starts" : `/tmp/flotilla-${uid}/starts`;
}

function userScope(name: string): string | undefined {
  const uid = process.getuid?.() ?? 0;
  return uid === 0
    ? undefined
    : `user.slice/user-${uid}.slice/user@${uid}.service/app.slice/${name}.scope`;
}

/**
 * Returns the directory with the temporary clusters of a FLOTILLA_HOME. No cluster can have its
 * name, so commands that select a cluster never look into it.
 */
export const getTemporaryDirectory = (home: string): string => join(home, TEMPORARY_DIRECTORY);

export function clusterLayout(state: string): Layout {
  const isTemporary = basename(dirname(state)) === TEMPORARY_DIRECTORY;
  const home = isTemporary ? dirname(dirname(state)) : dirname(state);
  const run = join(state, "run");
  const shared = join(run, "shared");
  const id = createHash("sha1").update(state).digest("hex").slice(0, 8);
  const name = `flotilla-${basename(state)}-${id}`;
  const scope = userScope(name);

  return {
    state,
    home,
    isTemporary,
    id,
    cgroup: scope ? `${scope}/nodes` : name,
    scope,
    clusterFile: join(state, "cluster.json"),
    controlSocket: join(run, "control.sock"),
    apiSocket: join(run, "api.sock"),
    forwardSocket: join(run, "forward.sock"),
    dnsSocket: join(run, "dns.sock"),
    addressNames: join(run, "address-names.json"),
    shared,
    releases: join(state, "releases"),
    servicesSocket: join(run, "services.sock"),
    cloud: join(state, "cloud"),
    registry: join(state, "registry"),
    imagesSocket: join(shared, "images.sock"),
    registrySocket: join(run, "images.sock"),
    mirrorSocket: join(run, "mirror.sock"),
    mirrorToken: join(state, "mirror-token"),
    imageStore: join(isTemporary ? state : home, ".images"),
    starts: startSlotsDir(),
    startingFile: join(shared, "starting"),
    registriesFile: join(home, "registries.yaml"),
    run,
    namespaces: join(run, "ns"),
    agents: join(run, "agents"),
    agentSocket: (node) => join(run, "agents", `${node}.sock`),
    nodeTools: (node) => join(run, "agents", node),
    pki: join(state, "pki"),
    images: join(state, "images"),
    logs: join(state, "logs"),
    snapshots: join(state, "snapshots"),
    adminKubeconfig: join(state, "admin.conf"),
    superAdminKubeconfig: join(state, "super-admin.conf"),
    nodeDisk: (name) => join(state, "disks", `${name}.img`),
    node: (name) => nodeLayout(join(state, "nodes", name)),
  };
}

export function nodeLayout(root: string): NodeLayout {
  const kubernetes = join(root, "etc/kubernetes");
  return {
    root,
    kubernetes,
    manifests: join(kubernetes, "manifests"),
    pki: join(kubernetes, "pki"),
    cniConf: join(root, "etc/cni/net.d"),
    etcdData: join(root, "var/lib/etcd"),
    kubelet: join(root, "var/lib/kubelet"),
    cri: join(root, "var/lib/cri"),
    volumes: join(root, "var/lib/volumes"),
    podLogs: join(root, "var/log/pods"),
    logs: join(root, "var/log"),
    run: join(root, "run"),
    criSocket: join(root, "run/cri.sock"),
  };
}

export function nodeDirs(layout: NodeLayout): string[] {
  const { manifests, pki, cniConf, etcdData, kubelet, cri, podLogs, run } = layout;
  return [manifests, join(pki, "etcd"), cniConf, etcdData, join(kubelet, "pki"), cri, podLogs, run];
}
