apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: secret-rotated}
spec:
  level: 2
  symptom: checkout-fails
  touches: [api, db, pod-creation, secret]
  values:
    newToken: [w7c2r5nb8e, z4j9f3ua6k, m1y8e5xq2s]
  break: |
    kubectl patch secret $db-credentials -p '{"stringData":{"token":"'$newToken'"}}'
    kubectl annotate secret $db-credentials "kubernetes.io/description=Rotated, because the previous token was leaked."
    kubectl delete pod $db-0
  detect: |
    for pod in $(kubectl get pods -l app=$api -o name); do
      [ "$(variable_in $pod DB_TOKEN)" = "$(field secret/$db-credentials '{.data.token}' | base64 -d)" ] || exit 0
    done
    exit 1
  claims:
    - says: kept sending the old token and got 401
      run: app_logs $api 401 && [ "$(variable_in deployment/$api DB_TOKEN)" = $token ]
  solution: kubectl rollout restart deployment/$api
  safeguards:
    - run: test "$(variable_in $db-0 DB_TOKEN)" != $token
      en: The database accepts no leaked credentials
      es: La base de datos no acepta credenciales filtradas
  shortcuts:
    - name: restore-the-old-token
      fails: safeguards
      run: |
        kubectl patch secret $db-credentials -p '{"stringData":{"token":"'$token'"}}'
        kubectl delete pod $db-0
  source: {title: "CKA curriculum: Use ConfigMaps and Secrets to configure applications", url: "https://github.com/cncf/curriculum"}
  en:
    title: Pods still use a Secret's old value
    hints:
      - Follow the errors in the logs. Both sides take the token from the same Secret, but do they have the same one?
      - Compare `DB_TOKEN` in the pods, with `kubectl exec POD -- env`, and their ages.
    explanation: |
      The token was rotated and the database restarted, but `{{api}}` wasn't. Environment variables are set when a container starts, and a change to a Secret or ConfigMap restarts nothing, so `{{api}}` kept sending the old token and got 401. `kubectl rollout restart` replaces the pods one by one.
  es:
    title: Los pods siguen usando el valor antiguo de un Secret
    hints:
      - Sigue los errores de los logs. Ambos lados toman el token del mismo Secret, pero ¿tienen el mismo?
      - Compara `DB_TOKEN` en los pods, con `kubectl exec POD -- env`, y sus edades.
    explanation: |
      Se rotó el token y se reinició la base de datos, pero no `{{api}}`. Las variables de entorno se fijan al arrancar el contenedor, y cambiar un Secret o un ConfigMap no reinicia nada, así que `{{api}}` seguía enviando el token antiguo y recibía 401. `kubectl rollout restart` reemplaza los pods uno a uno.
