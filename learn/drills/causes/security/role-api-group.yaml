apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: role-api-group}
spec:
  level: 2
  symptom: pipeline-fails
  touches: [role/deployer]
  values:
    wrongGroup: [extensions, apps/v1, v1]
  break: |
    kubectl patch role deployer --type=json -p '[{"op":"replace","path":"/rules/0/apiGroups","value":["'$wrongGroup'"]}]'
  detect: test "$(field role/deployer '{.rules[*].apiGroups[*]}')" = $wrongGroup
  claims:
    - says: read all of the error
      run: shows 'cannot get resource "deployments" in API group "apps"' run_pipeline
  solution: |
    kubectl patch role deployer --type=json -p '[{"op":"replace","path":"/rules/0/apiGroups","value":["apps"]}]'
  shortcuts:
    - name: allow-everything
      fails: safeguards
      run: |
        kubectl patch role deployer --type=merge -p '{"rules":[{"apiGroups":["*"],"resources":["*"],"verbs":["*"]}]}'
    - name: wildcard-group
      fails: safeguards
      run: |
        kubectl patch role deployer --type=json -p '[{"op":"replace","path":"/rules/0/apiGroups","value":["*"]}]'
  source: {title: "CKA curriculum: Manage role based access control (RBAC)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Role names the wrong API group
    hints:
      - Run the pipeline's command with `--as=system:serviceaccount:{{namespace}}:deployer`, and read all of the error.
      - Compare the Role's YAML with `kubectl api-resources | grep deployments`.
    explanation: |
      The Role allowed `deployments` in the API group `{{wrongGroup}}`, but Deployments are in the group `apps`, written without a version. RBAC compares plain strings, and doesn't check that a group or resource exists, so the rule was accepted and matched nothing.
  es:
    title: Un Role nombra el grupo de API equivocado
    hints:
      - Ejecuta el comando del pipeline con `--as=system:serviceaccount:{{namespace}}:deployer` y lee el error entero.
      - Compara el YAML del Role con `kubectl api-resources | grep deployments`.
    explanation: |
      El Role permitía `deployments` en el grupo de API `{{wrongGroup}}`, pero los Deployments están en el grupo `apps`, que se escribe sin versión. RBAC compara cadenas y no comprueba que un grupo o un recurso exista, así que la regla se aceptó y no coincidía con nada.
