source: https://github.com/SoylentNews/rehash/pull/510
language: Shell
server: Apache httpd
cause: "Apache's PID file is on a volume and survives a killed container. After the restart one of the container's background workers has the recorded PID, so Apache believes it is already running and refuses to start."
repair: "The twin's start script deletes the PID file before it starts Apache."
truth: "The killed pod never came back (CrashLoopBackOff, the wait timed out after 78 s) while the other replica served; 7 of 1705 requests were refused right after the kill. The twin was ready again within 4 s and lost 2 of 241, in the second of the kill."
scenario: crash-web
request: GET web:8080/
finding: crash-loop (web), observed
