apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: binding-role-kind}
spec:
  level: 2
  symptom: on-call-denied
  touches: [rolebinding/on-call]
  # Creating it is another valid repair. It is the learner's, so it is never deleted.
  setUp: |
    if kubectl get clusterrole on-call > /dev/null 2>&1; then
      echo "This drill needs a cluster without a ClusterRole named on-call."
      exit 1
    fi
  break: |
    kubectl delete rolebinding on-call
    kubectl create rolebinding on-call --clusterrole=on-call --group=$team-on-call
  detect: test "$(field rolebinding/on-call '{.roleRef.kind}/{.roleRef.name}')" = ClusterRole/on-call
  claims:
    - says: Read the error to its end
      run: |
        shows 'RBAC: clusterrole.rbac.authorization.k8s.io "on-call" not found' logs_as_dana
    - says: the ROLE column
      run: shows '^on-call +ClusterRole/on-call' kubectl get rolebindings
  solution: |
    kubectl delete rolebinding on-call
    kubectl create rolebinding on-call --role=on-call --group=$team-on-call
  shortcuts:
    - {name: grant-admin, fails: safeguards, run: kubectl create rolebinding on-call-admin --clusterrole=admin --group=$team-on-call}
  source: {title: "CKA curriculum: Manage role based access control (RBAC)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A RoleBinding refers to a ClusterRole instead of the Role
    hints:
      - "Try it as Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`. Read the error to its end."
      - Look at the ROLE column of `kubectl get rolebindings`. A binding's `roleRef` can't be edited.
    explanation: |
      The RoleBinding referred to a ClusterRole `on-call`, but only a Role of that name exists. A binding to a missing role is valid, and grants nothing. `roleRef` is immutable, so the binding has to be deleted and created again.
  es:
    title: Un RoleBinding apunta a un ClusterRole en lugar de al Role
    hints:
      - "Pruébalo como Dana: `kubectl logs {{db}}-0 --as=dana --as-group={{team}}-on-call`. Lee el error hasta el final."
      - Mira la columna ROLE de `kubectl get rolebindings`. El `roleRef` de un binding no se puede editar.
    explanation: |
      El RoleBinding apuntaba a un ClusterRole `on-call`, pero solo existe un Role con ese nombre. Un binding a un rol inexistente es válido y no concede nada. `roleRef` es inmutable, así que hay que eliminar el binding y volver a crearlo.
