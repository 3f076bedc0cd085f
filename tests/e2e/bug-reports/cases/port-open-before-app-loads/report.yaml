source: https://github.com/PolicyEngine/policyengine-api/issues/3764
language: Python
server: gunicorn
cause: "gunicorn's master opens the port before the workers have loaded the application, so a check of the port passes too early. New instances get traffic, and old ones are stopped, while nothing can answer yet."
repair: "The probe makes an HTTP request, which only the loaded application answers."
truth: "58 of 365 requests timed out; the twin lost 0 of 668."
scenario: rollout-web
request: GET web:8080/
finding: ready-too-early (web), proved
