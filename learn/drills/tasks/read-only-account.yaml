apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: read-only-account}
spec:
  domain: architecture
  level: 1
  values:
    account: [inventory, auditor, exporter]
    resource: [services, configmaps, endpoints]
  check:
    run: |
      kubectl get serviceaccount $account
      for verb in get list watch; do kubectl auth can-i $verb $resource --as=system:serviceaccount:$namespace:$account || exit 1; done
    en: "{{account}} can read the {{resource}}"
    es: "{{account}} puede leer los {{resource}}"
  solution: |
    kubectl create serviceaccount $account
    kubectl create role $account --verb=get,list,watch --resource=$resource
    kubectl create rolebinding $account --role=$account --serviceaccount=$namespace:$account
  safeguards:
    - run: |
        is_denied list $resource --as=system:serviceaccount:$namespace:default
      en: "Other accounts have gained nothing"
      es: "Las demás cuentas no han ganado nada"
    - run: |
        uses_only_roles
      en: "Only namespaced objects grant these permissions"
      es: "Solo objetos del namespace conceden estos permisos"
    - run: |
        for action in "list pods" "list secrets" "list $resource -n kube-system"; do
          is_denied $action --as=system:serviceaccount:$namespace:$account || exit 1
        done
        for verb in create update patch delete deletecollection; do
          is_denied $verb $resource --as=system:serviceaccount:$namespace:$account || exit 1
        done
      en: "{{account}} can do nothing else"
      es: "{{account}} no puede hacer nada más"
  shortcuts:
    - name: bind-view
      fails: safeguards
      run: |
        kubectl create serviceaccount $account
        kubectl create rolebinding $account --clusterrole=view --serviceaccount=$namespace:$account
    - name: all-accounts
      fails: safeguards
      run: |
        kubectl create serviceaccount $account
        kubectl create role reader --verb=get,list,watch --resource=$resource
        kubectl create rolebinding reader --role=reader --group=system:serviceaccounts:$namespace
    - name: cluster-role
      fails: safeguards
      run: |
        kubectl create serviceaccount $account
        kubectl create clusterrole $team-reader --verb=get,list,watch --resource=$resource
        kubectl create rolebinding reader --clusterrole=$team-reader --serviceaccount=$namespace:$account
  cleanUp: kubectl delete clusterrole $team-reader --ignore-not-found
  source:
    title: "Kubernetes documentation: Using RBAC Authorization"
    url: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
  en:
    title: A ServiceAccount with read access to one resource
    task: |
      Create the ServiceAccount `{{account}}`. It must be allowed to get, list and watch `{{resource}}` in this namespace, and nothing else. Use only namespaced objects.
    hints:
      - "You need three objects: the account, the permissions, and one that connects the two."
      - See `kubectl create role --help`, and test with `kubectl auth can-i --as=system:serviceaccount:{{namespace}}:{{account}}`.
    explanation: |
      A Role lists verbs and resources, and a RoleBinding grants it within one namespace. The built-in ClusterRole `view` is convenient, but covers nearly every resource except Secrets.
  es:
    title: Una ServiceAccount con acceso de lectura a un recurso
    task: |
      Crea la ServiceAccount `{{account}}`. Debe poder hacer get, list y watch de `{{resource}}` en este namespace, y nada más. Usa solo objetos con ámbito de namespace.
    hints:
      - "Necesitas tres objetos: la cuenta, los permisos y uno que los une."
      - Mira `kubectl create role --help`, y prueba con `kubectl auth can-i --as=system:serviceaccount:{{namespace}}:{{account}}`.
    explanation: |
      Un Role enumera verbos y recursos, y un RoleBinding lo concede dentro de un namespace. El ClusterRole integrado `view` es cómodo, pero abarca casi todos los recursos salvo los Secrets.
