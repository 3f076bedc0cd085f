import type { Clock, Logger, Random } from "@flotilla/base";
import type { SlabFile } from "@flotilla/mvcc";
import type { Entry, HardState, NodeId, SnapshotMeta } from "@flotilla/raft";
import type { Dial, TlsOptions } from "@flotilla/rpc";
import { hotPathDial } from "@flotilla/rpc";
import { callOnce } from "@flotilla/rpc/transport";
import { bootstrapMembers, clusterIdOf, confOf, type Member, parseInitialCluster, sameUrls } from "./members.ts";
import { decodeMembers } from "./node/peer-service.ts";
import { exportSnapshot } from "./node/snapshot.ts";
import { SnapshotFiles } from "./node/snapshot-files.ts";
import { StateMachine } from "./node/state-machine.ts";
import type { EtcdConfig } from "./options.ts";
import { PEER_PATH } from "./peer/peer.ts";
import { type Disk, pathOf } from "./storage/disk.ts";
import { createWal, type Wal } from "./storage/wal.ts";
import { openWal } from "./storage/wal-reader.ts";

/** What a member starts with: its identity, its state and its log. */
export interface Start {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly machine: StateMachine;
  readonly snapshot: SnapshotMeta;
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  readonly wal: Wal;
  readonly files: SnapshotFiles;
  /** The members to connect to until the log or a snapshot names them. */
  readonly peers: readonly Member[];
  readonly dataId: string | undefined;
}

export interface StartPorts {
  readonly disk: Disk;
  readonly log: Logger;
  readonly random: Random;
  readonly peerTls: () => TlsOptions | undefined;
  readonly onDiskFailure: (error: Error) => void;
  /** The file for values that don't fit into memory. Without it all values stay in memory. */
  readonly values?: SlabFile;
  /** Connects to other members. A simulation replaces it. */
  readonly dial?: Dial;
  /** Measures the timeout for members that don't answer. Without it there is no timeout. */
  readonly clock?: Clock;
  readonly segment_bytes_max?: number;
}

/**
 * Every new cluster begins with this snapshot, which holds the first members and usually no keys. The log's first entry follows
 * it.
 */
const BOOTSTRAP = { index: 1, term: 1 };
const NOBODY: SnapshotMeta = { index: 0, term: 0, conf: { voters: [], outgoing: [], learners: [], learnersNext: [] } };

/**
 * Restarts from the data directory. If that is empty, forms a new cluster or joins an existing one.
 * @throws Error if the configuration doesn't fit the cluster, or the member has lost its data
 */
export async function prepareStart(config: EtcdConfig, ports: StartPorts, ttl_s_min: number): Promise<Start> {
  const { disk, log } = ports;
  const member = pathOf(config.dataDir, "member");
  disk.mkdir(member);
  const files = new SnapshotFiles(disk, pathOf(member, "snap"), log);
  const walOptions = {
    disk,
    folder: config.walDir || pathOf(member, "wal"),
    onFailure: ports.onDiskFailure,
    segment_bytes_max: ports.segment_bytes_max,
  };
  const newest = files.newest(ttl_s_min, ports.values);
  const machine = new StateMachine(ttl_s_min, ports.values);
  if (newest) machine.become(newest.machine);
  const snapshot = newest?.header?.meta ?? NOBODY;
  const opened = await openWal(walOptions, snapshot.index);
  if (opened) {
    const { meta, hardState } = opened.contents;
    const entries = behind(snapshot, opened.contents.entries);
    log.info("restarting from the data directory", { snapshot: snapshot.index, entries: entries.length, term: hardState?.term });
    // A member that hasn't received its first snapshot yet doesn't know the other members, so it has to ask for them.
    const peers = machine.members.size > 0 ? [...machine.members.values()] : (await mustAsk(config, ports)).members;
    return {
      self: Number(meta.memberId),
      clusterId: meta.clusterId,
      machine,
      snapshot,
      hardState: hardState,
      dataId: meta.dataId,
      entries,
      wal: opened.wal,
      files,
      peers,
    };
  }
  if (snapshot.index > BOOTSTRAP.index) {
    throw new Error(
      `${walOptions.folder} holds no log, but there is a snapshot of entry ${snapshot.index}: the log was lost. ${STARTING_OVER}`,
    );
  }
  if (config.initialClusterState === "existing") return join(config, ports, ttl_s_min, files, walOptions);
  const members = bootstrapMembers(parseInitialCluster(config.initialCluster), config.initialClusterToken);
  const self = members.find((m) => m.name === config.name);
  if (!self) throw new Error(`couldn't find local name "${config.name}" in the initial cluster configuration`);
  if (!sameUrls(self.peerURLs, config.advertisePeerUrls)) {
    throw new Error(
      `--initial-cluster has ${config.name}=${self.peerURLs.join()} but missing from --initial-advertise-peer-urls=${config.advertisePeerUrls.join()}`,
    );
  }
  refuseSecondLife(await remoteMembers(config, ports), self.id, config);
  const { onDiskFailure: onFailure, segment_bytes_max } = ports;
  const founding = { disk, log, onFailure, folder: member, walDir: config.walDir, segment_bytes_max, dataId: freshDataId(ports.random) };
  return foundCluster(new StateMachine(ttl_s_min, ports.values), members, self, config.initialClusterToken, founding);
}

export interface FoundingPorts {
  readonly disk: Disk;
  readonly log: Logger;
  readonly onFailure: (error: Error) => void;
  /** The `member` folder of the data directory. */
  readonly folder: string;
  /** The folder of the log. If it is empty, the log is in `folder`. */
  readonly walDir: string;
  readonly segment_bytes_max?: number | undefined;
  /** Identifies this copy of the data. It is left out if the directory is only prepared for a later start. */
  readonly dataId?: string;
}

const freshDataId = (random: Random) => Buffer.from(random.bytes(8)).toString("hex");

/** Creates the data directory of a new cluster. Its initial state is `machine`, which is empty or restored from a snapshot. */
export async function foundCluster(
  machine: StateMachine,
  members: readonly Member[],
  self: Member,
  token: string,
  { disk, log, onFailure, folder, walDir, segment_bytes_max, dataId }: FoundingPorts,
): Promise<Start> {
  disk.mkdir(folder);
  const files = new SnapshotFiles(disk, pathOf(folder, "snap"), log);
  const ids = members.map((m) => m.id);
  const clusterId = String(clusterIdOf(ids, token));
  const first: SnapshotMeta = { ...BOOTSTRAP, conf: confOf(members) };
  machine.members = new Map(members.map((m) => [m.id, m]));
  machine.applied = first.index;
  machine.appliedTerm = first.term;
  const file = await files.create(first.index, first.term);
  for (const piece of exportSnapshot(machine, first, clusterId)) await file.write(piece);
  await file.commit();
  const hardState = { term: first.term, vote: 0, commit: first.index };
  const meta = { memberId: String(self.id), clusterId, dataId };
  const walOptions = { disk, folder: walDir || pathOf(folder, "wal"), onFailure, segment_bytes_max, meta };
  const wal = await createWal(walOptions, first.index + 1, hardState);
  log.info("new cluster", { clusterId, member: self.id, members: members.map((m) => m.name) });
  return { self: self.id, clusterId, machine, snapshot: first, hardState, entries: [], wal, files, peers: members, dataId };
}

/**
 * Starts a member that was added to a running cluster. It gets its state from the leader.
 * @throws Error if no member answers or the cluster doesn't know this one
 */
async function join(
  config: EtcdConfig,
  ports: StartPorts,
  ttl_s_min: number,
  files: SnapshotFiles,
  walOptions: { disk: Disk; folder: string; onFailure: (error: Error) => void; segment_bytes_max: number | undefined },
): Promise<Start> {
  const remote = await mustAsk(config, ports);
  const self = remote.members.find((m) => sameUrls(m.peerURLs, config.advertisePeerUrls));
  if (!self)
    throw new Error(`the cluster has no member with the peer URLs ${config.advertisePeerUrls.join()}; add it first (etcdctl member add)`);
  refuseSecondLife(remote, self.id, config);
  const dataId = freshDataId(ports.random);
  const wal = await createWal({ ...walOptions, meta: { memberId: String(self.id), clusterId: remote.clusterId, dataId } }, 1, undefined);
  ports.log.info("joining", { clusterId: remote.clusterId, member: self.id });
  const machine = new StateMachine(ttl_s_min, ports.values);
  return {
    self: self.id,
    clusterId: remote.clusterId,
    dataId,
    machine,
    snapshot: NOBODY,
    hardState: undefined,
    entries: [],
    wal,
    files,
    peers: remote.members,
  };
}

const STARTING_OVER =
  "Remove the member from the cluster and add it again (etcdctl member remove, etcdctl member add), wipe its data directory, " +
  "and start it with --initial-cluster-state=existing.";

/**
 * Refuses to start a member that has lost its disk under its old identity. It would have forgotten votes and entries that it
 * promised to keep (Raft paper §5.1, figure 2, persistent state). A member publishes its client URLs when it starts, so a member
 * with client URLs has run before.
 * @throws Error with etcd's message and instructions
 */
function refuseSecondLife(remote: Remote | undefined, self: NodeId, config: EtcdConfig): void {
  const known = remote?.members.find((m) => m.id === self) ?? remote?.members.find((m) => sameUrls(m.peerURLs, config.advertisePeerUrls));
  if (!known || known.clientURLs.length === 0) return;
  const id = known.id.toString(16);
  throw new Error(`member ${id} has already been bootstrapped, but its data directory ${config.dataDir} holds nothing. ${STARTING_OVER}`);
}

interface Remote {
  readonly clusterId: string;
  readonly members: Member[];
}

/** How long to wait for a member's answer, as in etcd. */
const ASK_MS_MAX = 1000;

/**
 * Returns the entries that follow the snapshot. Terms never decrease along a log, so an entry with a lower term than the snapshot
 * comes from a deposed leader. It is still there if the process ended after saving the snapshot but before truncating the log.
 */
function behind(snapshot: SnapshotMeta, entries: readonly Entry[]): readonly Entry[] {
  const stale = entries.findIndex((e) => e.term < snapshot.term);
  return stale < 0 ? entries : entries.slice(0, stale);
}

async function mustAsk(config: EtcdConfig, ports: StartPorts): Promise<{ clusterId: string; members: Member[] }> {
  const remote = await remoteMembers(config, ports);
  if (!remote) throw new Error("cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");
  return remote;
}

/**
 * Asks the other members of --initial-cluster for the list of members. Returns undefined if none answers. A member that is behind or
 * was removed may not know this one yet, so the answer of one that does is preferred.
 */
async function remoteMembers(config: EtcdConfig, ports: StartPorts): Promise<Remote | undefined> {
  let answer: Remote | undefined;
  const others = [...parseInitialCluster(config.initialCluster)].filter(([name]) => name !== config.name).flatMap(([, urls]) => urls);
  for (const url of others) {
    const connection = (ports.dial ?? hotPathDial)(url, ports.peerTls(), { ended() {} });
    const timer = ports.clock?.setTimeout(() => connection.close(new Error(`no answer within ${ASK_MS_MAX} ms`)), ASK_MS_MAX);
    try {
      answer = decodeMembers(await callOnce(connection, `${PEER_PATH}/Members`, Buffer.alloc(0)));
      if (answer.members.some((m) => sameUrls(m.peerURLs, config.advertisePeerUrls))) return answer;
    } catch (error) {
      ports.log.warn("member could not be asked", { url, error: (error as Error).message });
    } finally {
      timer?.cancel();
      connection.close();
    }
  }
  return answer;
}
