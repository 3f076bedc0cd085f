apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: env-overrides-configmap}
spec:
  level: 2
  symptom: checkout-fails
  touches: [api]
  break: |
    redeploy $api '{"containers":[{"name":"api","env":[{"name":"DB_URL","value":"http://localhost:'$dbPort'"}]}]}'
  detect: pod_field deployment/$api 'containers[0].env[*].value' | grep -q localhost
  claims:
    - says: according to its logs
      run: app_logs $api "GET http://localhost:$dbPort"
    - says: kubectl set env deployment/{{api}} --list
      run: shows DB_URL=http://localhost kubectl set env deployment/$api --list
  solution: kubectl set env deployment/$api DB_URL-
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$api}
  source: {title: "CKA curriculum: Use ConfigMaps and Secrets to configure applications", url: "https://github.com/cncf/curriculum"}
  en:
    title: A variable in `env` overrides the correct value from a ConfigMap
    hints:
      - Which URL does `{{api}}` call, according to its logs? Which one is in its ConfigMap?
      - Run `kubectl set env deployment/{{api}} --list`.
    explanation: |
      The ConfigMap had the right `DB_URL`, but the container also set it in `env`, to a developer's `localhost`. `env` takes precedence over `envFrom`, without a warning. In a pod, `localhost` is the pod itself.
  es:
    title: Una variable de `env` anula el valor correcto de un ConfigMap
    hints:
      - ¿A qué URL llama `{{api}}`, según sus logs? ¿Cuál hay en su ConfigMap?
      - Ejecuta `kubectl set env deployment/{{api}} --list`.
    explanation: |
      El ConfigMap tenía el `DB_URL` correcto, pero el contenedor también lo definía en `env`, con el `localhost` de un desarrollador. `env` tiene prioridad sobre `envFrom`, sin ningún aviso. En un pod, `localhost` es el propio pod.
