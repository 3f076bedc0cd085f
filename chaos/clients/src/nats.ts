// A set is a stream in file storage, with one message for each element.
import { JetStreamApiCodes, JetStreamApiError, type JetStreamManager, jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { type Connect, closeOn, operandsOf, type TlsFields, tlsOptions, toInteger } from "./connection.ts";

interface NatsConfig {
  servers: string[];
  replicas: number;
  username?: string;
  password?: string;
  token?: string;
  tls?: TlsFields;
}

const CONCURRENT_READS = 100;

export const connectNats: Connect<NatsConfig> = async ({ servers, replicas, username, password, token, tls }, { first, signal }) => {
  const credentials = { ...(username && { user: username }), ...(password && { pass: password }), ...(token && { token }) };
  const connection = await connect({ servers, reconnect: false, ...credentials, ...(tls && { tls: tlsOptions(tls) }) });
  closeOn(signal, () => void connection.close());
  const manager = await jetstreamManager(connection, { checkAPI: false });
  const stream = first.key;
  await manager.streams.info(stream).catch((error) => {
    if (!(error instanceof JetStreamApiError) || error.code !== JetStreamApiCodes.StreamNotFound) throw error;
    return manager.streams.add({ name: stream, subjects: [stream], num_replicas: replicas, storage: "file" });
  });
  const node = connection.info?.server_name;
  return {
    async execute(invocation) {
      if (invocation.f === "read") return { node, value: await readAll(manager, stream) };
      await jetstream(connection).publish(stream, operandsOf(invocation).written);
      return { node };
    },
  };
};

/** Only the stream's leader responds to these requests. A consumer might read from a replica that is behind. */
async function readAll({ streams }: JetStreamManager, stream: string): Promise<number[]> {
  const { state, cluster } = await streams.info(stream);
  if (cluster && !cluster.leader) throw new Error("the stream has no leader");
  const values: number[] = [];
  for (let from = Math.max(1, state.first_seq); from <= state.last_seq; from += CONCURRENT_READS) {
    const length = Math.min(CONCURRENT_READS, state.last_seq - from + 1);
    const messages = await Promise.all(Array.from({ length }, (_, i) => streams.getMessage(stream, { seq: from + i })));
    values.push(...messages.flatMap((message) => (message ? [toInteger(message.string())] : [])));
  }
  return values;
}
