apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: role-subresource}
spec:
  level: 1
  symptom: on-call-denied
  touches: [role/on-call]
  break: |
    kubectl patch role on-call --type=json -p '[{"op":"replace","path":"/rules/0/resources","value":["pods","pods/logs","events"]}]'
  detect: |
    ! field role/on-call '{.rules[*].resources}' | grep -q '"pods/log"'
  claims:
    - says: the resource in the error
      run: shows 'cannot get resource "pods/log" in API group ""' logs_as_dana
    - says: kubectl describe role on-call
      run: shows '^ +pods/logs ' kubectl describe role on-call
  solution: |
    kubectl patch role on-call --type=json -p '[{"op":"replace","path":"/rules/0/resources/1","value":"pods/log"}]'
  shortcuts:
    - name: allow-all-resources
      fails: safeguards
      run: |
        kubectl patch role on-call --type=json -p '[{"op":"replace","path":"/rules/0/resources","value":["*"]}]'
    - name: bind-view
      fails: safeguards
      run: |
        kubectl create rolebinding on-call-view --clusterrole=view --group=$team-on-call
  source: {title: "CKA curriculum: Manage role based access control (RBAC)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Role misspells a subresource
    hints:
      - "Try it as Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`."
      - Compare the resource in the error with `kubectl describe role on-call`, letter by letter.
    explanation: |
      The Role allowed `pods/logs`, but the subresource is `pods/log`. Access to `pods` doesn't include its subresources, and RBAC accepts any string as a resource, so the typo caused no error. `kubectl auth can-i get pods --subresource=log` tests such a rule.
  es:
    title: Un Role escribe mal un subrecurso
    hints:
      - "Pruébalo como Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`."
      - Compara el recurso del error con `kubectl describe role on-call`, letra por letra.
    explanation: |
      El Role permitía `pods/logs`, pero el subrecurso es `pods/log`. El acceso a `pods` no incluye sus subrecursos, y RBAC acepta cualquier cadena como recurso, así que la errata no dio ningún error. `kubectl auth can-i get pods --subresource=log` comprueba una regla así.
