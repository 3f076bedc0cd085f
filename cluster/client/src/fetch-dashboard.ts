import { errorMessage } from "@flotilla/base";

/**
 * Logs in to the dashboard and fetches a path.
 * @throws Error with the response body unless the status is 2xx
 */
export async function fetchDashboard(link: string, path: string): Promise<string> {
  const login = await request(link, { redirect: "manual" });
  const base = new URL(login.headers.get("location") ?? "/", link);
  const cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
  const reply = await request(new URL(path, base), { headers: { cookie } });
  const text = await reply.text();
  if (!reply.ok) throw new Error(`the dashboard returned ${reply.status}: ${text}`);
  return text;
}

/**
 * Sends a request to the dashboard. `fetch` reports a failed connection as a TypeError, which would
 * look like a bug.
 */
function request(url: string | URL, options: RequestInit): Promise<Response> {
  return fetch(url, options).catch((error: Error) => {
    const reason = errorMessage(error.cause ?? error);
    throw new Error(`the dashboard can't be reached: ${reason}`, { cause: error });
  });
}
