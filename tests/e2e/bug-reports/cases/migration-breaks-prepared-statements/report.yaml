source: https://github.com/BerriAI/litellm/pull/29984
language: JavaScript
server: Express with node-postgres and PostgreSQL
cause: "The new version's migration adds a column to a table that the old pods read with a prepared SELECT k.*. Their pooled connections then fail with 'cached plan must not change result type' until the pods are replaced."
repair: "Turn off server-side prepared statements, in the old version as well as the new one."
truth: "256 of 1047 requests got a 500 during the upgrade; the twin failed 0 of 1467 over the upgrade and its rollback."
scenario: upgrade
finding: startup-disrupts-others (gateway), suspected
