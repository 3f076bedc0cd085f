// A queue is a quorum queue. A message counts as enqueued once the broker has confirmed it
// (https://www.rabbitmq.com/docs/confirms).
import { connect } from "amqplib";
import { type Connect, getOperands, tlsOptions, toInteger } from "./connection.ts";
import type { RabbitmqConfig } from "./schema.ts";

export const connectRabbitmq: Connect<RabbitmqConfig> = async (
  { host, tls, ...login },
  { first: { key: queue }, signal },
) => {
  // The socket is destroyed when the signal aborts.
  const socketOptions = { signal, noDelay: true, ...(tls && tlsOptions(tls, host)) };
  const address = { protocol: tls ? "amqps" : "amqp", hostname: host, ...login };
  const connection = await connect(address, socketOptions);
  // The next operation fails, too.
  connection.on("error", () => {});
  const channel = await connection.createConfirmChannel();
  channel.on("error", () => {});
  await channel.assertQueue(queue, { durable: true, arguments: { "x-queue-type": "quorum" } });

  return {
    async execute(invocation) {
      if (invocation.f === "enqueue") {
        const content = Buffer.from(getOperands(invocation).written);
        channel.sendToQueue(queue, content, { persistent: true });
        await channel.waitForConfirms();
        return {};
      }

      // Without an acknowledgment of its own, a message would be lost with the connection.
      const message = await channel.get(queue, { noAck: false });
      if (!message) return { value: null };
      channel.ack(message);
      return { value: toInteger(message.content.toString()) };
    },
  };
};
