source: https://github.com/kagkarlsson/db-scheduler/issues/365
language: Java
server: JDK HttpServer with a PostgreSQL task table
cause: "The shutdown hook stops the heartbeat before it waits for running tasks. The other worker takes the draining tasks for dead and runs them again."
repair: "Stop the heartbeat last, after the running tasks have finished (the project's PR 368)."
truth: "25 of 522 acknowledged jobs were done twice; the twin lost or repeated 0 of 539."
scenario: scale-down-worker
finding: duplicated-jobs (worker), observed
