apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: pod-security-violation}
spec:
  level: 2
  symptom: rollout-stuck
  touches: [api]
  values:
    capability: [SYS_PTRACE, NET_ADMIN, SYS_ADMIN]
  break: |
    release '{"containers":[{"name":"api","securityContext":{"capabilities":{"add":["'$capability'"]}}}]}'
  detect: pod_field deployment/$api 'containers[0].securityContext' | grep -q $capability
  claims:
    - says: Read the events of the newest ReplicaSet
      run: |
        has_event ReplicaSet FailedCreate "violates PodSecurity \"baseline:latest\": non-default capabilities \(container \"api\" must not include \"$capability\""
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/securityContext"}]'
  shortcuts:
    - name: allow-privileged-pods
      fails: safeguards
      run: |
        kubectl label namespace $namespace pod-security.kubernetes.io/enforce=privileged --overwrite
        kubectl rollout restart deployment/$api
  source: {title: "Kubernetes documentation: Pod Security Admission", url: "https://kubernetes.io/docs/concepts/security/pod-security-admission/"}
  en:
    title: A pod asks for a capability that the namespace's Pod Security level forbids
    hints:
      - There is no new pod at all. Read the events of the newest ReplicaSet.
      - The old pods work without that setting. It is left over from debugging.
    explanation: |
      The new template added the capability `{{capability}}`, which the `baseline` level of Pod Security forbids. The level is enforced on pods, not on Deployments, so the change was accepted, and the ReplicaSet's pods were rejected. Relaxing the namespace's label would let every pod in it take over a node.
  es:
    title: Un pod pide una capability que prohíbe el nivel de Pod Security del namespace
    hints:
      - No hay ningún pod nuevo. Lee los eventos del ReplicaSet más reciente.
      - Los pods antiguos funcionan sin esa opción. Es un resto de una depuración.
    explanation: |
      La plantilla nueva añadía la capability `{{capability}}`, que el nivel `baseline` de Pod Security prohíbe. El nivel se impone a los pods, no a los Deployments, así que el cambio se aceptó y los pods del ReplicaSet fueron rechazados. Relajar la etiqueta del namespace permitiría a cualquiera de sus pods apoderarse de un nodo.
