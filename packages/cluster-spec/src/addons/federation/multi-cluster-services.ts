import {
  conditions,
  list,
  object,
  oneOf,
  port,
  type Schema,
  text,
  withDefault,
} from "../gateway-api/schema.ts";

export const serviceExport: Record<string, Schema> = { status: object({ conditions }) };

export const serviceImport: Record<string, Schema> = {
  "spec!": object({
    "type!": oneOf(["ClusterSetIP", "Headless"]),
    ips: list(text(45), 2),
    "ports!": list(
      object({
        name: text(63),
        protocol: withDefault(text(4), "TCP"),
        appProtocol: text(253),
        "port!": port,
      }),
      100,
    ),
  }),
  status: object({ clusters: list(object({ "cluster!": text(253) }), 1024) }),
};
