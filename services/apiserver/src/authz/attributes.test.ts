import assert from "node:assert/strict";
import { test } from "node:test";
import { parseRequestInfo } from "../request/request-info.ts";
import { buildAttributes } from "./attributes.ts";

const check = (url: string, name: string, method = "GET") =>
  test(`${method} ${url} is authorized with the name ${JSON.stringify(name)}`, () => {
    const { pathname, searchParams } = new URL(url, "https://x");
    assert.equal(
      buildAttributes(
        { name: "u", groups: [] },
        parseRequestInfo(method, pathname, searchParams),
        searchParams,
      ).name,
      name,
    );
  });

check("/api/v1/namespaces/d/secrets/a", "a");
check("/api/v1/namespaces/d/secrets", "");
check("/api/v1/namespaces/d/secrets?fieldSelector=metadata.name%3Da&watch=true", "a");
check("/api/v1/namespaces/d/secrets?fieldSelector=type%3Dx,metadata.name%3D%3Da", "a");
check("/api/v1/namespaces/d/secrets?fieldSelector=metadata.name!%3Da", "");
check("/api/v1/namespaces/d/secrets/a?fieldSelector=metadata.name%3Db", "a");
check("/apis/rbac.authorization.k8s.io/v1/clusterroles?fieldSelector=metadata.name%3Da_b", "a_b");
check("/api/v1/namespaces/d/secrets?fieldSelector=metadata.name%3Da%2Fb", "");
check("/api/v1/namespaces/d/secrets?fieldSelector=metadata.name%3Da&labelSelector=a%20in%20(", "");
check("/api/v1/namespaces/d/secrets?fieldSelector=metadata.name%3Da", "", "DELETE");
