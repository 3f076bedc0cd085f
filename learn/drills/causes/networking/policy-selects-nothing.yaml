apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: policy-selects-nothing}
spec:
  level: 2
  symptom: checkout-fails
  touches: [networkpolicy/db]
  break: |
    kubectl patch networkpolicy $db --type=json -p '[{"op":"replace","path":"/spec/podSelector/matchLabels","value":{"app.kubernetes.io/name":"'$db'"}}]'
  detect: test -z "$(field networkpolicy/$db '{.spec.podSelector.matchLabels.app}')"
  claims:
    - says: Find the connection that fails
      run: |
        app_logs $api "error: GET http://$db"
    - says: the POD-SELECTOR column
      run: shows "^$db +app.kubernetes.io/name=$db" kubectl get networkpolicies
  solution: |
    kubectl patch networkpolicy $db --type=json -p '[{"op":"replace","path":"/spec/podSelector/matchLabels","value":{"app":"'$db'"}}]'
  shortcuts:
    - {name: delete-default-deny, fails: safeguards, run: kubectl delete networkpolicy default-deny}
    - {name: label-the-pod, fails: restart, run: kubectl label pod $db-0 app.kubernetes.io/name=$db}
    - name: select-every-pod
      fails: safeguards
      run: |
        kubectl patch networkpolicy $db --type=json -p '[{"op":"replace","path":"/spec/podSelector","value":{}}]'
  source: {title: "CKA curriculum: Define and enforce Network Policies", url: "https://github.com/cncf/curriculum"}
  en:
    title: A NetworkPolicy doesn't select the pods that it should open
    hints:
      - Find the connection that fails. Which NetworkPolicies apply to the pod at its far end?
      - Compare the POD-SELECTOR column of `kubectl get networkpolicies` with the labels of `{{db}}-0`.
    explanation: |
      The NetworkPolicy `{{db}}` selected `app.kubernetes.io/name={{db}}`, a label that the pod doesn't have. Only `default-deny` applied to the pod, and it allows nothing. Policies are additive: once any policy isolates a pod, a connection needs a policy that selects the pod and allows it.
  es:
    title: Una NetworkPolicy no selecciona los pods que debería abrir
    hints:
      - Encuentra la conexión que falla. ¿Qué NetworkPolicies se aplican al pod del otro extremo?
      - Compara la columna POD-SELECTOR de `kubectl get networkpolicies` con las etiquetas de `{{db}}-0`.
    explanation: |
      La NetworkPolicy `{{db}}` seleccionaba `app.kubernetes.io/name={{db}}`, una etiqueta que el pod no tiene. Al pod solo se le aplicaba `default-deny`, que no permite nada. Las políticas son aditivas: en cuanto una aísla un pod, cada conexión necesita una política que seleccione el pod y la permita.
