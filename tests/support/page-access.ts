/** The dashboard's URL, and the headers that authenticate a client. */
export interface PageAccess {
  url: URL;
  headers: { cookie: string; origin: string };
}

/** Opens the dashboard link as a browser does, exchanging its token for a cookie. */
export async function openPage(link: string): Promise<PageAccess> {
  const entrance = await fetch(link, { redirect: "manual" });
  const url = new URL(entrance.headers.get("location")!, link);
  return { url, headers: { cookie: entrance.headers.get("set-cookie")!.split(";")[0]!, origin: url.origin } };
}
