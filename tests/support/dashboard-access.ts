/** The dashboard's URL, and the headers that authenticate a client. */
export interface DashboardAccess {
  url: URL;
  headers: { cookie: string; origin: string };
}

/** Opens the dashboard link as a browser does, exchanging its token for a cookie. */
export async function openDashboard(link: string): Promise<DashboardAccess> {
  const redirect = await fetch(link, { redirect: "manual" });
  const url = new URL(redirect.headers.get("location")!, link);
  return {
    url,
    headers: { cookie: redirect.headers.get("set-cookie")!.split(";")[0]!, origin: url.origin },
  };
}
