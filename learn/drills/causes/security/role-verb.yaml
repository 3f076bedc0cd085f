apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: role-verb}
spec:
  level: 1
  symptom: pipeline-fails
  touches: [role/deployer]
  break: |
    kubectl patch role deployer --type=json -p '[{"op":"replace","path":"/rules/0/verbs","value":["get","list","watch","update"]}]'
  detect: |
    ! field role/deployer '{.rules[*].verbs}' | grep -q patch
  claims:
    - says: the verb in the error
      run: shows 'cannot patch resource "deployments" in API group "apps"' run_pipeline
  solution: |
    kubectl patch role deployer --type=json -p '[{"op":"add","path":"/rules/0/verbs/-","value":"patch"}]'
  shortcuts:
    - name: grant-edit
      fails: safeguards
      run: kubectl create rolebinding pipeline --clusterrole=edit --serviceaccount=$namespace:deployer
  source: {title: "CKA curriculum: Manage role based access control (RBAC)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Role lacks a verb
    hints:
      - Run the pipeline's command with `--as=system:serviceaccount:{{namespace}}:deployer`.
      - Compare the verb in the error with `kubectl describe role deployer`.
    explanation: |
      The Role allowed `update`, but not `patch`. They are separate verbs, for HTTP PUT and PATCH, and `kubectl set`, `apply` and `edit` all send patches. The ClusterRole `edit` would work too, but would let the pipeline read every Secret in the namespace.
  es:
    title: A un Role le falta un verbo
    hints:
      - Ejecuta el comando del pipeline con `--as=system:serviceaccount:{{namespace}}:deployer`.
      - Compara el verbo del error con `kubectl describe role deployer`.
    explanation: |
      El Role permitía `update`, pero no `patch`. Son verbos distintos, para PUT y PATCH de HTTP, y `kubectl set`, `apply` y `edit` envían parches. El ClusterRole `edit` también serviría, pero dejaría al pipeline leer todos los Secrets del namespace.
