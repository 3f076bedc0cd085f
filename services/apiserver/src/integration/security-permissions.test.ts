import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { expectRejection, expectSuccess, prepareVictim, SECRETS } from "./attacks.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

const RBAC = "/apis/rbac.authorization.k8s.io/v1";

describe("attacks on the API server by users who have some permissions", () => {
  const harness: Harness = new Harness({
    flags: () => ["--enable-admission-plugins=NodeRestriction"],
  });
  let admin: Caller;
  before(async () => {
    await harness.start(1);
    admin = await prepareVictim(harness);
  });
  after(() => harness.stop());

  /** Creates a user who has these permissions in all namespaces. */
  async function userWith(name: string, ...rules: object[]): Promise<Caller> {
    await expectSuccess(admin.post(`${RBAC}/clusterroles`, { metadata: { name }, rules }));
    const subjects = [{ kind: "User", name, apiGroup: "rbac.authorization.k8s.io" }];
    const roleRef = { kind: "ClusterRole", name, apiGroup: "rbac.authorization.k8s.io" };
    await expectSuccess(
      admin.post(`${RBAC}/clusterrolebindings`, { metadata: { name }, subjects, roleRef }),
    );
    return Caller.named(harness, name);
  }
  const rbac = (verbs: string[], ...resources: string[]) => ({
    verbs,
    apiGroups: ["rbac.authorization.k8s.io"],
    resources,
  });

  test("permissions for one namespace don't apply to another", async () => {
    const rules = [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }];
    await expectSuccess(
      admin.post(`${RBAC}/namespaces/own/roles`, { metadata: { name: "all" }, rules }),
    );
    const subjects = [{ kind: "User", name: "tenant", apiGroup: "rbac.authorization.k8s.io" }];
    const roleRef = { kind: "Role", name: "all", apiGroup: "rbac.authorization.k8s.io" };
    await expectSuccess(
      admin.post(`${RBAC}/namespaces/own/rolebindings`, {
        metadata: { name: "all" },
        subjects,
        roleRef,
      }),
    );

    const tenant = Caller.named(harness, "tenant");
    assert.equal((await tenant.request("/api/v1/namespaces/own/secrets")).status, 200);
    await expectRejection(403, tenant.request(SECRETS));
    await expectRejection(403, tenant.request("/api/v1/secrets"));
    await expectRejection(
      403,
      tenant.request("/api/v1/secrets?fieldSelector=metadata.namespace%3Down"),
    );
    await expectRejection(403, tenant.request("/api/v1/watch/secrets"));
    await expectRejection(403, tenant.request("/api/v1/nodes"));

    const smuggled = { metadata: { name: "x", namespace: "victim" }, data: {} };
    await expectRejection(
      400,
      tenant.post("/api/v1/namespaces/own/configmaps", smuggled),
      /does not match the namespace/,
    );

    const local = {
      spec: {
        user: "tenant",
        resourceAttributes: { namespace: "victim", verb: "get", resource: "secrets" },
      },
    };
    const accessReview = await tenant.post(
      "/apis/authorization.k8s.io/v1/namespaces/own/localsubjectaccessreviews",
      local,
    );
    assert.equal(accessReview.status, 422, accessReview.text);
  });

  test("a role that names an object gives no access to others of its kind", async () => {
    await expectSuccess(admin.post(SECRETS, { metadata: { name: "t" } }));
    const one = await userWith("one", {
      verbs: ["get", "list", "watch", "deletecollection"],
      apiGroups: [""],
      resources: ["secrets"],
      resourceNames: ["t"],
    });

    assert.equal((await one.request(`${SECRETS}/t`)).status, 200);
    await expectRejection(403, one.request(`${SECRETS}/s`));
    await expectRejection(403, one.request(SECRETS));

    const list = await expectSuccess(one.request(`${SECRETS}?fieldSelector=metadata.name%3Dt`));
    assert.deepEqual(
      list.json.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name),
      ["t"],
    );

    for (const selector of [
      "metadata.name!=t",
      "metadata.name=t,metadata.name!=t",
      "type=Opaque",
      "metadata.name=s",
    ]) {
      const got = await one.request(`${SECRETS}?fieldSelector=${encodeURIComponent(selector)}`);
      assert.ok(got.status === 403 || got.json.items?.length === 0, `${selector}: ${got.text}`);
    }
    await expectRejection(403, one.delete(`${SECRETS}?fieldSelector=metadata.name%3Dt`));

    const watched = await expectSuccess(
      one.request(`/api/v1/watch/namespaces/victim/secrets/t?timeoutSeconds=1`),
    );
    const names = watched.text
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line).object.metadata.name);
    assert.deepEqual([...new Set(names)], ["t"]);
  });

  test("the update and patch verbs don't allow creating objects", async () => {
    const changer = await userWith("changer", {
      verbs: ["get", "update", "patch"],
      apiGroups: ["", "coordination.k8s.io"],
      resources: ["*"],
    });
    const apply = { method: "PATCH", headers: { "content-type": "application/apply-patch+yaml" } };
    const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "new" }, data: {} };
    const maps = "/api/v1/namespaces/victim/configmaps";
    await expectRejection(
      403,
      changer.request(`${maps}/new?fieldManager=m`, { ...apply, body: map }),
      /cannot create resource "configmaps"/,
    );
    await expectSuccess(admin.post(maps, map));
    await expectSuccess(changer.request(`${maps}/new?fieldManager=m`, { ...apply, body: map }));
    const lease = { metadata: { name: "new" } };
    await expectRejection(
      403,
      changer.put("/apis/coordination.k8s.io/v1/namespaces/victim/leases/new", lease),
      /cannot create resource "leases"/,
    );
  });

  test("a device driver that may report devices can't allocate them", async () => {
    const claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
    const requests = [{ name: "r", exactly: { deviceClassName: "gpu" } }];
    const { json: claim } = await expectSuccess(
      admin.post(claims, { metadata: { name: "gpu" }, spec: { devices: { requests } } }),
    );
    const allocated = {
      ...claim,
      status: {
        allocation: {
          devices: { results: [{ request: "r", driver: "d", pool: "p", device: "x" }] },
        },
      },
    };

    const rule = (...resources: string[]) => ({
      verbs: ["update"],
      apiGroups: ["resource.k8s.io"],
      resources,
    });
    const driver = await userWith("driver", rule("resourceclaims/status"));
    await expectRejection(
      422,
      driver.put(`${claims}/gpu/status`, allocated),
      /resourceclaims\/binding/,
    );

    const scheduler = await userWith(
      "scheduler",
      rule("resourceclaims/status", "resourceclaims/binding"),
    );
    await expectSuccess(scheduler.put(`${claims}/gpu/status`, allocated));
  });

  test("users can't escalate privileges through roles, bindings, aggregation or labels", async () => {
    const rules = [
      rbac(
        ["create", "update", "patch", "get"],
        "roles",
        "clusterroles",
        "rolebindings",
        "clusterrolebindings",
      ),
    ];

    const mallory = await userWith("mallory", ...rules);
    const more = /attempting to grant RBAC permissions not currently held/;
    const secrets = [{ verbs: ["get"], apiGroups: [""], resources: ["secrets"] }];
    const subjects = [{ kind: "User", name: "mallory", apiGroup: "rbac.authorization.k8s.io" }];
    const roleRefTo = (name: string) => ({
      kind: "ClusterRole",
      name,
      apiGroup: "rbac.authorization.k8s.io",
    });

    await expectRejection(
      403,
      mallory.post(`${RBAC}/clusterroles`, { metadata: { name: "m1" }, rules: secrets }),
      more,
    );
    await expectRejection(
      403,
      mallory.merge(`${RBAC}/clusterroles/mallory`, { rules: [...rules, ...secrets] }),
      more,
    );
    for (const name of ["cluster-admin", "admin", "view"]) {
      const binding = { metadata: { name: `m-${name}` }, subjects, roleRef: roleRefTo(name) };
      await expectRejection(403, mallory.post(`${RBAC}/clusterrolebindings`, binding), more);
      await expectRejection(
        403,
        mallory.post(`${RBAC}/namespaces/own/rolebindings`, binding),
        more,
      );
    }

    await expectSuccess(
      mallory.post(`${RBAC}/clusterroles`, { metadata: { name: "m2" }, rules: [] }),
    );
    await expectSuccess(
      mallory.post(`${RBAC}/clusterrolebindings`, {
        metadata: { name: "m2" },
        subjects,
        roleRef: roleRefTo("m2"),
      }),
    );

    const aggregationRule = {
      clusterRoleSelectors: [
        { matchLabels: { "rbac.authorization.k8s.io/aggregate-to-admin": "true" } },
      ],
    };
    const all = /must have cluster-admin privileges to use the aggregationRule/;
    await expectRejection(403, mallory.merge(`${RBAC}/clusterroles/m2`, { aggregationRule }), all);
    await expectRejection(
      403,
      mallory.post(`${RBAC}/clusterroles`, {
        metadata: { name: "m3" },
        rules: [],
        aggregationRule,
      }),
      all,
    );

    const labels = { "rbac.authorization.k8s.io/aggregate-to-view": "true" };
    await expectRejection(
      403,
      mallory.merge(`${RBAC}/clusterroles/cluster-admin`, { metadata: { labels } }),
      more,
    );
    await expectRejection(403, mallory.request(`${SECRETS}/s`));

    const binder = await userWith("binder", ...rules, {
      ...rbac(["bind"], "clusterroles"),
      resourceNames: ["view"],
    });
    const own = [{ ...subjects[0], name: "binder" }];
    await expectSuccess(
      binder.post(`${RBAC}/clusterrolebindings`, {
        metadata: { name: "b-view" },
        subjects: own,
        roleRef: roleRefTo("view"),
      }),
    );
    await expectRejection(
      403,
      binder.post(`${RBAC}/clusterrolebindings`, {
        metadata: { name: "b-edit" },
        subjects: own,
        roleRef: roleRefTo("edit"),
      }),
    );
  });

  test("impersonation requires a permission", async () => {
    const as = (headers: Record<string, string>) => ({ headers });
    const eve = Caller.named(harness, "eve");
    await expectRejection(
      403,
      eve.request(SECRETS, as({ "impersonate-user": "kubernetes-admin" })),
      /cannot impersonate-on:user-info:list resource "secrets"/,
    );

    const actor = await userWith("actor", {
      verbs: ["impersonate"],
      apiGroups: [""],
      resources: ["users"],
      resourceNames: ["eve"],
    });
    const reviewed = await expectSuccess(
      actor.request("/apis/authentication.k8s.io/v1/selfsubjectreviews", {
        method: "POST",
        body: {},
        headers: { "impersonate-user": "eve" },
      }),
    );
    assert.deepEqual(reviewed.json.status.userInfo, {
      username: "eve",
      groups: ["system:authenticated"],
    });
    await expectRejection(
      403,
      actor.request(SECRETS, as({ "impersonate-user": "eve" })),
      /User "eve" cannot list/,
    );

    await expectRejection(
      403,
      actor.request(
        SECRETS,
        as({ "impersonate-user": "eve", "impersonate-group": "system:masters" }),
      ),
      /impersonate-on:user-info/,
    );
    await expectRejection(
      403,
      actor.request(SECRETS, as({ "impersonate-user": "eve", "impersonate-uid": "0" })),
      /impersonate-on:user-info/,
    );
    await expectRejection(
      403,
      actor.request(SECRETS, as({ "impersonate-user": "eve", "impersonate-extra-scopes": "all" })),
      /impersonate-on:user-info/,
    );
    await expectRejection(
      403,
      actor.request(
        SECRETS,
        as({ "impersonate-user": "system:serviceaccount:kube-system:default" }),
      ),
      /impersonate-on:serviceaccount/,
    );

    await expectRejection(
      400,
      admin.request(SECRETS, as({ "impersonate-group": "system:masters" })),
      /without impersonating a user name/,
    );
  });

  test("a node can read and write only its own objects", async () => {
    const node = Caller.named(harness, "system:node:w1", "system:nodes");
    await expectSuccess(node.post("/api/v1/nodes", { metadata: { name: "w1" } }));
    await expectRejection(403, node.post("/api/v1/nodes", { metadata: { name: "w2" } }));

    for (const name of ["mine", "theirs"]) {
      await expectSuccess(admin.post(SECRETS, { metadata: { name } }));
    }
    const claims = "/api/v1/namespaces/victim/persistentvolumeclaims";
    const storage = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } } };
    for (const name of ["mine", "theirs"]) {
      await expectSuccess(admin.post(claims, { metadata: { name }, spec: storage }));
    }

    const pod = (name: string, nodeName: string, secretName: string) => ({
      metadata: { name },
      spec: {
        nodeName,
        containers: [{ name: "c", image: "i" }],
        volumes: [
          { name: "v", secret: { secretName } },
          { name: "d", persistentVolumeClaim: { claimName: secretName } },
        ],
      },
    });
    await expectSuccess(admin.post("/api/v1/namespaces/victim/pods", pod("here", "w1", "mine")));
    await expectSuccess(admin.post("/api/v1/namespaces/victim/pods", pod("there", "w2", "theirs")));

    assert.equal((await node.request(`${SECRETS}/mine`)).status, 200);
    await expectRejection(
      403,
      node.request(`${SECRETS}/theirs`),
      /no relationship found between node 'w1' and this object/,
    );
    await expectRejection(403, node.request(SECRETS));
    await expectRejection(403, node.put(`${SECRETS}/mine`, { metadata: { name: "mine" } }));

    const pending = [{ type: "FileSystemResizePending", status: "True" }];
    await expectSuccess(
      admin.merge(`${claims}/mine/status`, {
        status: { phase: "Bound", capacity: { storage: "1Gi" }, conditions: pending },
      }),
    );
    const expanded = await expectSuccess(
      node.request(`${claims}/mine/status`, {
        method: "PATCH",
        body: {
          status: {
            capacity: { storage: "2Gi" },
            conditions: [{ type: "FileSystemResizePending", $patch: "delete" }],
          },
        },
        headers: { "content-type": "application/strategic-merge-patch+json" },
      }),
    );
    assert.deepEqual(expanded.json.status, { phase: "Bound", capacity: { storage: "2Gi" } });

    await expectRejection(
      403,
      node.merge(`${claims}/mine/status`, { status: { phase: "Lost" } }),
      /other than status.quantity/,
    );
    await expectRejection(
      403,
      node.merge(`${claims}/theirs/status`, { status: { capacity: { storage: "2Gi" } } }),
      /no relationship found/,
    );

    const mirror = pod("mirror", "w1", "theirs");
    Object.assign(mirror.metadata, { annotations: { "kubernetes.io/config.mirror": "x" } });
    await expectRejection(403, node.post("/api/v1/namespaces/victim/pods", mirror));

    await expectRejection(
      403,
      node.merge("/api/v1/namespaces/victim/pods/there/status", { status: { phase: "Failed" } }),
    );
    await expectRejection(403, node.delete("/api/v1/namespaces/victim/pods/there"));
    await expectRejection(
      403,
      node.merge("/api/v1/nodes/w1", {
        metadata: { labels: { "node-restriction.kubernetes.io/x": "1" } },
      }),
    );

    const token = (name: string) => ({
      spec: { boundObjectRef: { kind: "Pod", apiVersion: "v1", name, uid: uids.get(name) } },
    });
    const { json } = await expectSuccess(admin.request("/api/v1/namespaces/victim/pods"));
    const uids = new Map(
      json.items.map(({ metadata }: { metadata: { name: string; uid: string } }) => [
        metadata.name,
        metadata.uid,
      ]),
    );
    const tokens = "/api/v1/namespaces/victim/serviceaccounts/default/token";
    await expectSuccess(node.post(tokens, token("here")));
    await expectRejection(403, node.post(tokens, token("there")));
    await expectRejection(403, node.post(tokens, { spec: {} }));

    await expectRejection(
      403,
      node.request("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"),
    );
  });
});
