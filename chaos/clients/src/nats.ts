// A set is a stream in file storage, with one message for each element.

import {
  AckPolicy,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamManager,
  jetstream,
  jetstreamManager,
} from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import {
  type Connect,
  closeOn,
  getOperands,
  memberTlsOptions,
  routeRequest,
  tlsOptions,
  toInteger,
} from "./connection.ts";
import type { NatsConfig } from "./schema.ts";

const CONCURRENT_READS = 100;
/**
 * The maximum number of random placements. With five replicas, they miss one once in 800 times. The
 * read is then repeated.
 */
const MAX_PLACEMENTS = 30;

export const connectNats: Connect<NatsConfig> = async (
  { servers, replicas, username, password, token, tls },
  { first, signal },
) => {
  const credentials = {
    ...(username && { user: username }),
    ...(password && { pass: password }),
    ...(token && { token }),
  };

  const target = first.replica
    ? {
        servers: routeRequest(servers[0] ?? "", first).host,
        ...(tls && { tls: memberTlsOptions(tls, servers) }),
      }
    : { servers, ...(tls && { tls: tlsOptions(tls) }) };
  const connection = await connect({ ...target, reconnect: false, ...credentials });
  closeOn(signal, () => void connection.close());

  const manager = await jetstreamManager(connection, { checkAPI: false });
  const stream = first.key;
  await manager.streams.info(stream).catch((error) => {
    if (!(error instanceof JetStreamApiError) || error.code !== JetStreamApiCodes.StreamNotFound) {
      throw error;
    }
    return manager.streams.add({
      name: stream,
      subjects: [stream],
      num_replicas: replicas,
      storage: "file",
    });
  });

  const node = connection.info?.server_name;
  return {
    async execute(invocation) {
      if (first.replica) return { value: await readCopy(manager, stream, node) };
      if (invocation.f === "read") return { node, value: await readAll(manager, stream) };
      await jetstream(connection).publish(stream, getOperands(invocation).written);
      return { node };
    },

    async findLeader() {
      const { cluster } = await manager.streams.info(stream);
      if (!cluster?.leader) throw new Error("the stream has no leader");
      return cluster.leader;
    },
  };
};

/**
 * Reads all messages of a stream from its leader. A consumer might read from a replica that is
 * behind.
 */
async function readAll({ streams }: JetStreamManager, stream: string): Promise<number[]> {
  const { state, cluster } = await streams.info(stream);
  if (cluster && !cluster.leader) throw new Error("the stream has no leader");
  const values: number[] = [];
  for (let from = Math.max(1, state.first_seq); from <= state.last_seq; from += CONCURRENT_READS) {
    const length = Math.min(CONCURRENT_READS, state.last_seq - from + 1);
    const messages = await Promise.all(
      Array.from({ length }, (_, i) => streams.getMessage(stream, { seq: from + i })),
    );
    values.push(
      ...messages.filter((message) => !!message).map((message) => toInteger(message.string())),
    );
  }
  return values;
}

/**
 * Reads one server's copy. A consumer reads the copy on the server where the consumer is placed,
 * which JetStream chooses at random.
 */
async function readCopy(
  manager: JetStreamManager,
  stream: string,
  server: string | undefined,
): Promise<number[]> {
  const { cluster } = await manager.streams.info(stream);
  // It is the leader, or has no copy and forwards its clients' requests.
  if (!cluster?.replicas?.some(({ name }) => name === server)) return readAll(manager, stream);

  for (let i = 0; i < MAX_PLACEMENTS; i++) {
    const info = await manager.consumers.add(stream, {
      ack_policy: AckPolicy.None,
      mem_storage: true,
    });
    try {
      if (info.cluster?.leader !== server) continue;
      if (info.num_pending === 0) return [];

      const consumer = manager.jetstream().consumers.getConsumerFromInfo(info);
      const values: number[] = [];
      for await (const message of await consumer.fetch({ max_messages: info.num_pending })) {
        values.push(toInteger(message.string()));
      }
      if (values.length < info.num_pending) {
        throw new Error(`${server} delivered ${values.length} of its ${info.num_pending} messages`);
      }
      return values;
    } finally {
      await manager.consumers.delete(stream, info.name);
    }
  }
  throw new Error(`JetStream placed no consumer on ${server}`);
}
