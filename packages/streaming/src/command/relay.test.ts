import assert from "node:assert/strict";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { test } from "node:test";
import { SpdyConnection } from "../spdy/connection.ts";
import type { SpdyStream } from "../spdy/stream.ts";
import type { CommandClient, CommandStatus, TerminalSize } from "./client.ts";
import { relayCommand } from "./relay.ts";

const EVERYTHING = { stdin: true, stdout: true, stderr: true, tty: false };

/** A scriptable client that records what it receives. */
class TestClient implements CommandClient {
  received = "";
  status: CommandStatus | undefined;
  stdin: (data: Buffer) => void = () => {};
  stdinEnd = () => {};
  resize: (size: TerminalSize) => void = () => {};
  close = () => {};
  ready = () => {};
  stdout = (data: Buffer) => this.record(data.toString());
  stderr = (data: Buffer) => this.record(`(${data})`);
  finish = (status: CommandStatus) => void (this.status = status);
  onStdin = (listener: (data: Buffer) => void) => void (this.stdin = listener);
  onStdinEnd = (listener: () => void) => void (this.stdinEnd = listener);
  onResize = (listener: (size: TerminalSize) => void) => void (this.resize = listener);
  onClose = (listener: () => void) => void (this.close = listener);
  onDrain() {}
  pause() {}
  resume = () => this.ready();

  private record(text: string): boolean {
    this.received += text;
    return true;
  }
}

/** A kubelet that serves one command, over a real connection. */
async function relay(
  client: CommandClient,
  expected: typeof EVERYTHING,
  serve: (streams: Map<string, SpdyStream>, socket: Socket) => void,
) {
  const server = createServer((socket) => {
    const streams = new Map<string, SpdyStream>();
    new SpdyConnection(socket, Buffer.alloc(0), (stream) => {
      streams.set(stream.headers.get("streamtype")!, stream);
      if (streams.size === 1 + Object.values(expected).filter(Boolean).length) {
        serve(streams, socket);
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await new Promise((resolve) => socket.once("connect", resolve));
  await relayCommand(client, new SpdyConnection(socket, Buffer.alloc(0)), expected);
  server.close();
}

test("stdin, its EOF, output and the exit status are relayed", async () => {
  const client = new TestClient();
  client.ready = () => {
    client.stdin(Buffer.from("abc"));
    client.stdinEnd();
  };
  await relay(client, EVERYTHING, (streams) => {
    let input = "";
    streams.get("stdin")!.onData((data) => (input += data));
    streams.get("stdin")!.onEnd(() => {
      streams.get("stdout")!.write(Buffer.from(input.toUpperCase()));
      streams.get("stderr")!.write(Buffer.from("warning"));
      streams.get("error")!.write(Buffer.from('{"status":"Success"}'));
      for (const stream of streams.values()) stream.end();
    });
  });
  assert.equal(client.received, "ABC(warning)");
  assert.deepEqual(client.status, { status: "Success" });
});

test("all output is relayed if the kubelet closes right after its last frame", async () => {
  for (let round = 0; round < 50; round++) {
    const client = new TestClient();
    await relay(client, EVERYTHING, (streams, socket) => {
      streams.get("stdout")!.write(Buffer.from("last"));
      streams.get("error")!.write(Buffer.from('{"status":"Success"}'));
      for (const stream of streams.values()) stream.end();
      socket.end();
    });
    assert.deepEqual([client.received, client.status], ["last", { status: "Success" }]);
  }
});

test("a kubelet that dies mid-stream is reported as a failure", async () => {
  const client = new TestClient();
  await relay(client, EVERYTHING, (_streams, socket) => socket.destroy());
  assert.equal(client.status?.status, "Failure");
});

test("resize events are relayed, and a client disconnect closes the kubelet connection", async () => {
  const client = new TestClient();
  client.ready = () => client.resize({ width: 80, height: 24 });
  let closed = () => {};
  const gone = new Promise<void>((resolve) => (closed = resolve));
  await relay(client, { ...EVERYTHING, stderr: false, tty: true }, (streams, socket) => {
    socket.on("close", closed);
    streams.get("resize")!.onData((data) => {
      assert.equal(data.toString(), '{"Width":80,"Height":24}\n');
      client.close();
    });
  });
  await gone;
});
