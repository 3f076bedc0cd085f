apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: cluster-wide-reader}
spec:
  domain: architecture
  level: 1
  layer: cluster
  values:
    resource: [nodes, persistentvolumes, namespaces]
    group: [capacity, finance, platform]
  check:
    run: for verb in get list; do kubectl auth can-i $verb $resource --all-namespaces --as=kim --as-group=$team-$group || exit 1; done
    en: The group can read the {{resource}}
    es: El grupo puede leer los {{resource}}
  solution: |
    kubectl create clusterrole $team-$group --verb=get,list --resource=$resource
    kubectl create clusterrolebinding $team-$group --clusterrole=$team-$group --group=$team-$group
  safeguards:
    - run: |
        for verb in watch create update patch delete; do is_denied $verb $resource --all-namespaces --as=kim --as-group=$team-$group || exit 1; done
        for other in pods secrets; do is_denied list $other --all-namespaces --as=kim --as-group=$team-$group || exit 1; done
        is_denied list $resource --all-namespaces --as=kim
      en: The group can do nothing else, and others have gained nothing
      es: El grupo no puede hacer nada más, y los demás no han ganado nada
  shortcuts:
    - name: use-a-rolebinding
      fails: symptoms
      run: |
        kubectl create clusterrole $team-$group --verb=get,list --resource=$resource
        kubectl create rolebinding $team-$group --clusterrole=$team-$group --group=$team-$group
    - name: all-api-groups
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata: {name: $team-$group}
        rules: [{apiGroups: ["*"], resources: [$resource], verbs: [get, list]}]
        EOF
        kubectl create clusterrolebinding $team-$group --clusterrole=$team-$group --group=$team-$group
  cleanUp: kubectl delete clusterrolebinding,clusterrole $team-$group --ignore-not-found
  source:
    title: "Kubernetes documentation: Using RBAC Authorization"
    url: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
  en:
    title: Read access to a cluster-scoped resource
    task: |
      Allow the members of the group `{{team}}-{{group}}` to get and list `{{resource}}`, and nothing else. Name each object that you create `{{team}}-{{group}}`.
    hints:
      - "`kubectl api-resources` says whether a resource is namespaced."
      - A RoleBinding only ever grants access within its namespace, even if it refers to a ClusterRole.
    explanation: |
      `{{resource}}` belong to no namespace, so access to them takes a ClusterRole and a ClusterRoleBinding. A group is no API object: it is a string that the authenticator attaches to a user.
  es:
    title: Acceso de lectura a un recurso de ámbito de clúster
    task: |
      Permite a los miembros del grupo `{{team}}-{{group}}` hacer get y list de `{{resource}}`, y nada más. Llama `{{team}}-{{group}}` a cada objeto que crees.
    hints:
      - "`kubectl api-resources` dice si un recurso pertenece a un namespace."
      - Un RoleBinding solo concede acceso dentro de su namespace, aunque se refiera a un ClusterRole.
    explanation: |
      Los `{{resource}}` no pertenecen a ningún namespace, así que el acceso requiere un ClusterRole y un ClusterRoleBinding. Un grupo no es un objeto de la API: es una cadena que el autenticador asocia a un usuario.
