source: https://github.com/meltano/meltano/issues/2437
language: Python
server: gunicorn with Flask behind nginx
cause: "gunicorn.pid lives on a mounted volume and survives a killed container. In the new container that PID belongs to another process, so gunicorn thinks it is already running and exits."
repair: "Remove the pid file before starting the server (the report does it in an init step; here in the start script)."
truth: "The killed pod stayed in CrashLoopBackOff (2 of 270 requests lost at the kill); the twin's pod was ready again after one restart (1 of 280 lost at the kill)."
scenario: crash-web
request: GET web:8080/
finding: crash-loop (web), observed
