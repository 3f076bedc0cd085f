source: https://github.com/timgit/pg-boss/issues/237
language: JavaScript
server: Express with a PostgreSQL job queue
cause: "The queue's stop() closes its connection pool while handlers still run, so their completion can't be recorded and the jobs expire. The report ends at the expiry; here expired jobs are retried, so they are done twice."
repair: "stop() waits for the active jobs before it closes the pool."
truth: "23 of 588 acknowledged jobs were done twice; the twin lost or repeated 0 of 632."
scenario: rollout-worker
finding: duplicated-jobs (worker), observed
