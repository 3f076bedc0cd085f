apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: binding-subject-kind}
spec:
  level: 2
  symptom: on-call-denied
  touches: [rolebinding/on-call]
  break: |
    kubectl patch rolebinding on-call --type=json -p '[{"op":"replace","path":"/subjects/0/kind","value":"User"}]'
  detect: test "$(field rolebinding/on-call '{.subjects[*].kind}')" = User
  claims:
    - says: Try it as Dana
      run: |
        shows 'is forbidden: User "dana" cannot get resource "pods"' logs_as_dana
    - says: the columns of `kubectl get rolebindings -o wide`
      run: shows "^on-call +Role/on-call +[0-9a-z]+   $team-on-call" kubectl get rolebinding on-call -o wide
  solution: |
    kubectl patch rolebinding on-call --type=json -p '[{"op":"replace","path":"/subjects/0/kind","value":"Group"}]'
  otherSolutions:
    - name: new-binding-other-name
      run: |
        kubectl create rolebinding pager-log-readers --role=on-call --group=$team-on-call
        kubectl delete rolebinding on-call
  shortcuts:
    - {name: bind-only-dana, fails: symptoms, run: kubectl create rolebinding dana --role=on-call --user=dana}
    - {name: bind-everyone, fails: safeguards, run: kubectl create rolebinding everyone --role=on-call --group=system:authenticated}
    - name: bind-view
      fails: safeguards
      run: |
        kubectl create rolebinding on-call-view --clusterrole=view --group=$team-on-call
  source: {title: "CKA curriculum: Manage role based access control (RBAC)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A RoleBinding names a group as if it were a user
    hints:
      - "Try it as Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`."
      - The Role is fine. Look at the columns of `kubectl get rolebindings -o wide`.
    explanation: |
      The RoleBinding's subject `{{team}}-on-call` had the kind `User`, so it only matched a user of that name, not the group's members. Users and groups aren't API objects, only strings from the authenticator, so Kubernetes can't notice such a mistake.
  es:
    title: Un RoleBinding nombra un grupo como si fuera un usuario
    hints:
      - "Pruébalo como Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`."
      - El Role está bien. Mira las columnas de `kubectl get rolebindings -o wide`.
    explanation: |
      El sujeto `{{team}}-on-call` del RoleBinding era de tipo `User`, así que solo coincidía con un usuario de ese nombre, no con los miembros del grupo. Los usuarios y los grupos no son objetos de la API, sino cadenas que da el autenticador, así que Kubernetes no puede detectar un error así.
