apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: policy-namespace-label}
spec:
  level: 3
  symptom: report-missing
  touches: [networkpolicy/db]
  break: |
    kubectl patch networkpolicy $db --type=json -p '[{"op":"add","path":"/spec/ingress/0/from/1/namespaceSelector","value":{"matchLabels":{"name":"'$namespace'"}}}]'
  detect: |
    [ -n "$(field networkpolicy/$db '{.spec.ingress[0].from[*].namespaceSelector.matchLabels.name}')" ] &&
      [ -z "$(field namespace/$namespace '{.metadata.labels.name}')" ]
  claims:
    - says: read its log
      run: |
        shows "error: attempt 1: GET http://$db" report_log
    - says: "`{{api}}` can reach the database"
      run: fetch_from deployment/$api http://$db/healthz
    - says: the automatic one is `kubernetes.io/metadata.name`
      run: shows kubernetes.io/metadata.name=$namespace kubectl get namespace $namespace --show-labels
  solution: |
    kubectl patch networkpolicy $db --type=json -p '[{"op":"remove","path":"/spec/ingress/0/from/1/namespaceSelector"}]'
  shortcuts:
    - name: allow-the-whole-namespace
      fails: safeguards
      run: |
        kubectl patch networkpolicy $db --type=json -p '[{"op":"replace","path":"/spec/ingress/0/from/1","value":{"podSelector":{}}}]'
    - name: report-from-any-namespace
      fails: safeguards
      run: |
        kubectl patch networkpolicy $db --type=json -p '[{"op":"replace","path":"/spec/ingress/0/from/1/namespaceSelector","value":{}}]'
  source: {title: "CKA curriculum: Define and enforce Network Policies", url: "https://github.com/cncf/curriculum"}
  en:
    title: A NetworkPolicy selects a namespace by a label that it doesn't have
    hints:
      - Run the report now, with `kubectl create job test --from=cronjob/report`, and read its log.
      - "`{{api}}` can reach the database. How does the report's entry in the NetworkPolicy `{{db}}` differ?"
      - Run `kubectl get namespace {{namespace}} --show-labels`.
    explanation: |
      The policy admitted the report only from namespaces with the label `name={{namespace}}`. Many examples use that label, but nothing sets it: the automatic one is `kubernetes.io/metadata.name`. A `namespaceSelector` and a `podSelector` in the same entry must both match. A `podSelector` alone means pods in the policy's own namespace.
  es:
    title: Una NetworkPolicy selecciona un namespace por una etiqueta que este no tiene
    hints:
      - Ejecuta el informe ahora, con `kubectl create job test --from=cronjob/report`, y lee su log.
      - "`{{api}}` sí llega a la base de datos. ¿En qué se diferencia la entrada del informe en la NetworkPolicy `{{db}}`?"
      - Ejecuta `kubectl get namespace {{namespace}} --show-labels`.
    explanation: |
      La política solo admitía el informe desde namespaces con la etiqueta `name={{namespace}}`. Muchos ejemplos usan esa etiqueta, pero nada la pone: la automática es `kubernetes.io/metadata.name`. Un `namespaceSelector` y un `podSelector` en la misma entrada deben coincidir los dos. Un `podSelector` solo se refiere a los pods del namespace de la política.
