apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: variable-order}
spec:
  level: 2
  symptom: report-missing
  touches: [report]
  break: |
    kubectl patch cronjob report --type=json -p '[
      {"op":"replace","path":"/spec/jobTemplate/spec/template/spec/containers/0/env/0/value","value":"http://$(DB_HOST)"},
      {"op":"add","path":"/spec/jobTemplate/spec/template/spec/containers/0/env/-","value":{"name":"DB_HOST","value":"'$db'"}}]'
  detect: field cronjob/report '{.spec.jobTemplate.spec.template.spec.containers[0].env[0].value}' | grep -q DB_HOST
  claims:
    - says: tried to resolve the literal name
      run: shows 'bad address .*DB_HOST' report_log
  solution: |
    kubectl patch cronjob report --type=json -p '[{"op":"move",
      "from":"/spec/jobTemplate/spec/template/spec/containers/0/env/2","path":"/spec/jobTemplate/spec/template/spec/containers/0/env/0"}]'
  shortcuts:
    - {name: delete-policies, fails: symptoms, run: kubectl delete networkpolicies --all}
    - name: cluster-ip
      fails: safeguards
      run: |
        ip=$(kubectl get service $db -o 'jsonpath={.spec.clusterIP}')
        kubectl set env cronjob/report DB_URL=http://$ip
  source: {title: "Kubernetes documentation: Define Dependent Environment Variables", url: "https://kubernetes.io/docs/tasks/inject-data-application/define-interdependent-environment-variables/"}
  en:
    title: An environment variable refers to one that is defined after it
    hints:
      - Run the report now, with `kubectl create job test --from=cronjob/report`, and read its log.
      - "`DB_HOST` is defined. Look at the order of the `env` list."
    explanation: |
      `DB_URL` was `http://$(DB_HOST)`, but `DB_HOST` came later in the list. The kubelet expands a reference only from variables that are defined before it, and leaves any other as it is, without an error. The report therefore tried to resolve the literal name `$(DB_HOST)`.
  es:
    title: Una variable de entorno usa otra que se define después
    hints:
      - Ejecuta el informe ahora, con `kubectl create job test --from=cronjob/report`, y lee su log.
      - "`DB_HOST` está definida. Mira el orden de la lista `env`."
    explanation: |
      `DB_URL` valía `http://$(DB_HOST)`, pero `DB_HOST` aparecía más abajo en la lista. El kubelet solo expande una referencia con las variables definidas antes, y deja las demás tal cual, sin dar error. Por eso el informe intentaba resolver el nombre literal `$(DB_HOST)`.
