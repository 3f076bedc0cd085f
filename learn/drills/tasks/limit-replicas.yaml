apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: limit-replicas}
spec:
  domain: architecture
  level: 3
  layer: cluster
  values:
    most: [3, 4, 6]
  setUp: |
    kubectl create namespace $namespace-staging
    kubectl label namespace $namespace-staging team=$team pod-security.kubernetes.io/enforce=baseline
  check:
    run: |
      kubectl create deployment test --image=lab/shop:v1 --replicas=$most --dry-run=server
      shows denied kubectl create deployment test --image=lab/shop:v1 --replicas=$((most + 1)) --dry-run=server
      shows denied kubectl patch deployment $web -p '{"spec":{"replicas":'$((most + 1))'}}' --dry-run=server
    en: Deployments can have {{most}} replicas, but no more
    es: Los Deployments pueden tener {{most}} réplicas, pero no más
  solution: |
    kubectl create -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: $team-max-replicas}
    spec:
      matchConstraints:
        resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
      validations: [{expression: object.spec.replicas <= $most}]
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: $team-max-replicas}
    spec:
      policyName: $team-max-replicas
      validationActions: [Deny]
      matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $namespace}}}
    EOF
  safeguards:
    - run: |
        for other in default $namespace-staging; do
          kubectl create deployment $team-test -n $other --image=lab/shop:v1 --replicas=20 --dry-run=server
        done
      en: Other namespaces have no such limit
      es: Los demás namespaces no tienen ese límite
  shortcuts:
    - name: all-namespaces
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: $team-max-replicas}
        spec:
          matchConstraints:
            resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
          validations: [{expression: object.spec.replicas <= $most}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: $team-max-replicas}
        spec:
          policyName: $team-max-replicas
          validationActions: [Deny]
        EOF
    - name: by-team-label
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: $team-max-replicas}
        spec:
          matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}
          validations: [{expression: "object.spec.replicas <= $most"}]
        EOF
        kubectl create -f - <<EOF
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: $team-max-replicas}
        spec: {policyName: $team-max-replicas, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {team: $team}}}}
        EOF
  cleanUp: |
    kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy $team-max-replicas --ignore-not-found
    kubectl delete namespace $namespace-staging --ignore-not-found
  source:
    title: "Kubernetes documentation: Validating Admission Policy"
    url: https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
  en:
    title: An admission policy that limits replicas
    task: |
      Make the API server reject creating or updating a Deployment with more than {{most}} replicas, in this namespace only. You can ignore the `scale` subresource. Name each object that you create `{{team}}-max-replicas`.
    hints:
      - No webhook is needed. See `kubectl explain validatingadmissionpolicy.spec`.
      - A policy has no effect without a binding, which also selects the namespaces. The expression says what is allowed.
    explanation: |
      A ValidatingAdmissionPolicy is a CEL expression that the API server evaluates itself. Its binding decides where it applies, and whether it denies or warns. `kubectl scale` and autoscalers use `deployments/scale`, which would need a rule of its own.
  es:
    title: Una política de admisión que limita las réplicas
    task: |
      Haz que el servidor de la API rechace crear o actualizar un Deployment con más de {{most}} réplicas, solo en este namespace. Puedes ignorar el subrecurso `scale`. Llama `{{team}}-max-replicas` a cada objeto que crees.
    hints:
      - No hace falta ningún webhook. Mira `kubectl explain validatingadmissionpolicy.spec`.
      - Una política no tiene efecto sin un binding, que también selecciona los namespaces. La expresión dice lo que está permitido.
    explanation: |
      Una ValidatingAdmissionPolicy es una expresión CEL que evalúa el propio servidor de la API. Su binding decide dónde se aplica, y si rechaza o avisa. `kubectl scale` y los autoescaladores usan `deployments/scale`, que necesitaría su propia regla.
