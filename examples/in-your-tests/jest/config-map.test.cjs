const { execFileSync } = require("node:child_process");

const kubectl = (...args) => String(execFileSync("kubectl", args));

test("the cluster keeps what an application stores", () => {
  kubectl("create", "namespace", "first");
  kubectl("create", "configmap", "colors", "--namespace=first", "--from-literal=apple=green");
  expect(kubectl("get", "configmap", "colors", "--namespace=first", "--output=jsonpath={.data.apple}")).toBe("green");
});
