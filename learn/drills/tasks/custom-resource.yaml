apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: custom-resource}
spec:
  domain: architecture
  level: 2
  layer: cluster
  values:
    names: [{kind: Coupon, plural: coupons}, {kind: Backup, plural: backups}, {kind: Campaign, plural: campaigns}]
    days: [7, 14, 30]
  check:
    run: |
      [ "$(field $plural.v1.$team.example.com/first '{.kind} {.metadata.namespace} {.spec.days}')" = "$kind $namespace $days" ]
    en: The {{kind}} first has {{days}} days
    es: El {{kind}} first tiene {{days}} días
  solution: |
    kubectl create -f - <<EOF
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: $plural.$team.example.com}
    spec:
      group: $team.example.com
      scope: Namespaced
      names: {kind: $kind, plural: $plural}
      versions:
      - name: v1
        served: true
        storage: true
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                properties: {days: {type: integer, minimum: 1}}
    EOF
    kubectl wait crd/$plural.$team.example.com --for=condition=Established
    kubectl create -f - <<EOF
    apiVersion: $team.example.com/v1
    kind: $kind
    metadata: {name: first}
    spec: {days: $days}
    EOF
  safeguards:
    - run: |
        for wrong in 0 1.5 '"many"'; do
          shows 'is invalid' kubectl patch $plural.$team.example.com first --type=merge -p '{"spec":{"days":'$wrong'}}' --dry-run=server || exit 1
        done
      en: Invalid numbers of days are rejected
      es: Se rechazan los números de días no válidos
  shortcuts:
    - name: accept-anything
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: $plural.$team.example.com}
        spec:
          group: $team.example.com
          scope: Namespaced
          names: {kind: $kind, plural: $plural}
          versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  spec:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
        EOF
        kubectl wait crd/$plural.$team.example.com --for=condition=Established
        kubectl create -f - <<EOF
        apiVersion: $team.example.com/v1
        kind: $kind
        metadata: {name: first}
        spec: {days: $days}
        EOF
  cleanUp: kubectl delete crd $plural.$team.example.com --ignore-not-found
  source:
    title: "Kubernetes documentation: Extend the Kubernetes API with CustomResourceDefinitions"
    url: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/
  en:
    title: A CustomResourceDefinition with validation
    task: |
      Add the namespaced kind `{{kind}}` (plural `{{plural}}`) to the API, in the group `{{team}}.example.com` and the version `v1`. The API server must reject a `spec.days` that isn't an integer of at least 1. Then create the {{kind}} `first`, with {{days}} days.
    hints:
      - "`kubectl explain crd.spec.versions` lists the fields. The name of a CRD is PLURAL.GROUP."
      - Describe `spec.days` in `openAPIV3Schema`, with `type` and `minimum`.
    explanation: |
      The API server validates custom objects with the CRD's schema, and drops the fields that it doesn't list. A CRD only stores objects: nothing acts on them until you run a controller.
  es:
    title: Una CustomResourceDefinition con validación
    task: |
      Añade a la API el tipo `{{kind}}` (plural `{{plural}}`), con ámbito de namespace, en el grupo `{{team}}.example.com` y la versión `v1`. El servidor de la API debe rechazar un `spec.days` que no sea un entero mayor o igual que 1. Después crea el {{kind}} `first`, con {{days}} días.
    hints:
      - "`kubectl explain crd.spec.versions` muestra los campos. El nombre de una CRD es PLURAL.GRUPO."
      - Describe `spec.days` en `openAPIV3Schema`, con `type` y `minimum`.
    explanation: |
      El servidor de la API valida los objetos con el esquema de la CRD, y descarta los campos que no aparecen en él. Una CRD solo guarda objetos: nada actúa sobre ellos hasta que ejecutas un controlador.
