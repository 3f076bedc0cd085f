apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: edit-one-object}
spec:
  domain: architecture
  level: 2
  values:
    user: [alex, noor, yuki]
  check:
    run: for verb in get patch update; do kubectl auth can-i $verb configmaps/$api-settings --as=$user || exit 1; done
    en: "{{user}} can edit {{api}}-settings"
    es: "{{user}} puede editar {{api}}-settings"
  solution: |
    kubectl create role settings-editor --verb=get,patch,update --resource=configmaps --resource-name=$api-settings
    kubectl create rolebinding settings-editor --role=settings-editor --user=$user
  safeguards:
    - run: |
        uses_only_roles
      en: "Only namespaced objects grant these permissions"
      es: "Solo objetos del namespace conceden estos permisos"
    - run: |
        for verb in get patch update; do is_denied $verb configmaps/$api-env --as=$user || exit 1; done
        for action in "list configmaps" "delete configmaps/$api-settings" "get configmaps/$api-settings -n default"; do
          is_denied $action --as=$user || exit 1
        done
      en: "{{user}} can do nothing else with ConfigMaps"
      es: "{{user}} no puede hacer nada más con los ConfigMaps"
  shortcuts:
    - name: all-configmaps
      fails: safeguards
      run: |
        kubectl create role settings-editor --verb=get,patch,update --resource=configmaps
        kubectl create rolebinding settings-editor --role=settings-editor --user=$user
    - name: cluster-role
      fails: safeguards
      run: |
        kubectl create clusterrole $team-currency --resource=configmaps --verb=get,patch,update --resource-name=$api-settings
        kubectl create rolebinding currency --clusterrole=$team-currency --user=$user
  cleanUp: kubectl delete clusterrole $team-currency --ignore-not-found
  source:
    title: "Kubernetes documentation: Using RBAC Authorization"
    url: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
  en:
    title: Access to a single object
    task: |
      The user `{{user}}` maintains the shop's currency. Allow them to get, patch and update the ConfigMap `{{api}}-settings`, but not to delete it, or to read or change any other ConfigMap. Use only namespaced objects.
    hints:
      - A rule can be limited to objects with certain names.
      - See `--resource-name` in `kubectl create role --help`.
    explanation: |
      `resourceNames` limits a rule to named objects. It can't limit `create`, because the name isn't known when that request is authorized.
  es:
    title: Acceso a un solo objeto
    task: |
      El usuario `{{user}}` mantiene la moneda de la tienda. Permítele hacer get, patch y update del ConfigMap `{{api}}-settings`, pero no eliminarlo, ni leer o cambiar ningún otro ConfigMap. Usa solo objetos con ámbito de namespace.
    hints:
      - Una regla se puede limitar a objetos con ciertos nombres.
      - Mira `--resource-name` en `kubectl create role --help`.
    explanation: |
      `resourceNames` limita una regla a objetos concretos. No puede limitar `create`, porque el nombre no se conoce cuando se autoriza esa petición.
