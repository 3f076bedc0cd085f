/** The page that is served until the cluster's dashboard responds. It refreshes itself. */
export const WAITING_PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="refresh" content="3">
<title>Flotilla</title>
<style>body { font: 1.1rem/1.5 system-ui, sans-serif; max-width: 32rem; margin: 20vh auto; padding: 0 1rem; color-scheme: light dark }</style>
<h1>Your cluster is starting</h1>
<p>This takes about a minute. The dashboard then opens automatically.</p>
<p lang="es">Tu clúster está arrancando. Tarda cerca de un minuto, y luego el dashboard se abre automáticamente.</p>
</html>
`;
