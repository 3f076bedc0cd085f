import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createCa, issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process/system-random.ts";
import type { MessageFns } from "@flotilla/rpc";
import { encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import { callOnce, Writer } from "@flotilla/rpc/transport";
import { until } from "@flotilla/testing";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import { EtcdCluster } from "../../../services/etcd/src/testing/processes.ts";

const env = () => ({ nowMs: Date.now(), random: systemRandom });
const pem = (name: string) => ({ type: name as "pkcs8", format: "pem" as const });

test("users are authenticated by certificate and by signed token on every member, also after restarts and from snapshots", async () => {
  const dir = mkdtempSync(join(tmpdir(), "etcd-users-"));
  const at = (name: string) => join(dir, name);
  const ca = createCa("ca", env());
  const certificate = (commonName: string) => {
    const pair = issue(
      ca,
      { subject: { commonName }, altNames: ["127.0.0.1"], usages: ["server", "client"] },
      env(),
    );
    return { cert: pair.cert, key: pair.key, ca: ca.cert };
  };
  const member = certificate("member");
  writeFileSync(at("tls.crt"), member.cert);
  writeFileSync(at("tls.key"), member.key);
  writeFileSync(at("ca.crt"), ca.cert);
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  writeFileSync(at("jwt.pub"), publicKey.export({ type: "spki", format: "pem" }));
  writeFileSync(at("jwt.key"), privateKey.export(pem("pkcs8")));
  const flags = ["", "peer-"].flatMap((of) => [
    `--${of}cert-file=${at("tls.crt")}`,
    `--${of}key-file=${at("tls.key")}`,
    `--${of}trusted-ca-file=${at("ca.crt")}`,
    `--${of}client-cert-auth`,
  ]);
  const jwt = `--auth-token=jwt,pub-key=${at("jwt.pub")},priv-key=${at("jwt.key")},sign-method=ES256,ttl=10m`;
  const cluster = await EtcdCluster.start(
    "source",
    3,
    [...flags, jwt, "--bcrypt-cost=4", "--snapshot-count=20"],
    "https",
  );
  const clients: EtcdClient[] = [];
  const as = (name: string, index = 0) => {
    const c = new EtcdClient(cluster.members[index]!.clientUrl, certificate(name));
    clients.push(c);
    return c;
  };
  const auth = (c: EtcdClient, method: string, message?: MessageFns<any>, value: object = {}) =>
    c.call(`/etcdserverpb.Auth/${method}`, message ? encode(message, value) : Buffer.alloc(0));
  try {
    await waitForLeader([0, 1, 2].map((i) => as("root", i)));
    const root = as("root");
    await until(() => root.put("up", "x"));
    for (const name of ["root", "alice"]) {
      await auth(root, "UserAdd", rpc.AuthUserAddRequest, { name, options: { noPassword: true } });
    }
    await auth(root, "UserAdd", rpc.AuthUserAddRequest, { name: "bob", password: "builder" });
    await auth(root, "RoleAdd", rpc.AuthRoleAddRequest, { name: "app" });
    const app = { permType: 2, key: Buffer.from("app/"), rangeEnd: Buffer.from("app0") };
    await auth(root, "RoleGrantPermission", rpc.AuthRoleGrantPermissionRequest, {
      name: "app",
      perm: app,
    });
    await auth(root, "UserGrantRole", rpc.AuthUserGrantRoleRequest, { user: "root", role: "root" });
    for (const user of ["alice", "bob"]) {
      await auth(root, "UserGrantRole", rpc.AuthUserGrantRoleRequest, { user, role: "app" });
    }
    await auth(root, "AuthEnable");

    for (const index of [0, 1, 2]) {
      await until(() => as("alice", index).put("app/by-certificate", String(index)));
      await assert.rejects(as("alice", index).put("other", "x"), /permission denied/);
      await assert.rejects(as("stranger", index).put("app/1", "x"), /permission denied/);
    }
    await assert.rejects(
      authenticate(as("stranger"), "alice", "x"),
      /password was given for no password user/,
    );
    await assert.rejects(authenticate(as("stranger"), "bob", "wrong"), /authentication failed/);
    const token = await authenticate(as("stranger"), "bob", "builder");
    for (const index of [0, 1, 2]) await putWith(as("stranger", index), token, "app/by-token");
    await assert.rejects(putWith(as("stranger"), token, "other"), /permission denied/);
    await assert.rejects(putWith(as("stranger"), `${token}x`, "app/1"), /invalid auth token/);
    // Any change of permissions invalidates earlier tokens. Users with certificates are not
    // affected.
    await auth(root, "RoleAdd", rpc.AuthRoleAddRequest, { name: "another" });
    await assert.rejects(putWith(as("stranger"), token, "app/1"), /revision of auth store is old/);
    await as("alice").put("app/1", "x");

    // After these writes the log no longer contains the permissions, so members must read them from
    // the snapshot.
    for (let i = 0; i < 60; i++) await root.put(`k${i}`, "x");
    for (const m of cluster.members) await cluster.kill(m);
    for (const m of cluster.members) cluster.run(m);
    // Two members are a quorum, so the third may still be starting.
    for (const index of [0, 1, 2]) await until(() => as("alice", index).put("app/2", "x"));
    await assert.rejects(as("alice").put("other", "x"), /permission denied/);
    const fresh = await authenticate(as("stranger", 1), "bob", "builder");
    await putWith(as("stranger", 2), fresh, "app/3");
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
    rmSync(dir, { recursive: true, force: true });
  }
});

async function authenticate(c: EtcdClient, name: string, password: string): Promise<string> {
  const response = await c.call(
    "/etcdserverpb.Auth/Authenticate",
    rpc.AuthenticateRequest.encode({ name, password }).finish(),
  );
  return rpc.AuthenticateResponse.decode(response).token;
}

async function putWith(c: EtcdClient, token: string, key: string): Promise<void> {
  await callOnce(c.connection, "/etcdserverpb.KV/Put", new Writer().latin1(0x0a, key).finish(), {
    token,
  });
}
