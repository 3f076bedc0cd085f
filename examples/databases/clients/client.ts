// A set in etcd, with one key for each element, through its JSON gateway.
import { createInterface } from "node:readline";

async function call(
  method: string,
  body: object,
  url = process.env["URL"],
): Promise<{ kvs?: { value: string }[] }> {
  const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(2000) };
  const response = await fetch(`${url}/v3/kv/${method}`, request);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return JSON.parse(await response.text());
}

for await (const line of createInterface({ input: process.stdin })) {
  const { index, f, key, value, replica } = JSON.parse(line);
  try {
    if (f === "add") {
      await call("put", { key: btoa(`${key}/${value}`), value: btoa(String(value)) });
      console.log(JSON.stringify({ type: "ok", index }));
    } else {
      // A serializable read returns the member's own copy.
      const range = {
        key: btoa(`${key}/`),
        range_end: btoa(`${key}0`),
        serializable: Boolean(replica),
      };
      const { kvs = [] } = await call("range", range, replica && `http://${replica}:2379`);
      console.log(
        JSON.stringify({
          type: "ok",
          index,
          node: replica,
          value: kvs.map((kv) => Number(atob(kv.value))),
        }),
      );
    }
  } catch (error) {
    // The request may have arrived, so a write's outcome is unknown.
    console.log(JSON.stringify({ type: "info", index, error: String(error) }));
  }
}
