apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: admission-policy-expression}
spec:
  level: 3
  layer: cluster
  symptom: pipeline-fails
  # The policy denies changes to both Deployments.
  touches: [admission, web, api]
  break: |
    kubectl create -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: $team-pinned-images}
    spec:
      matchConstraints:
        resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
      validations:
      - expression: object.spec.template.spec.containers.all(c, c.image.endsWith(':latest'))
        message: images must not use the tag latest
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: $team-pinned-images}
    spec:
      policyName: $team-pinned-images
      validationActions: [Deny]
      matchResources: {namespaceSelector: {matchLabels: {team: $team}}}
    EOF
  detect: field validatingadmissionpolicy/$team-pinned-images '{.spec.validations[0].expression}' | grep -q "c, c.image.endsWith(':latest'))"
  claims:
    - says: it denied every other image
      run: |
        shows 'ValidatingAdmissionPolicy .* denied request: images must not use the tag latest' run_pipeline
    - says: Admission applies to administrators too
      run: shows 'denied request' kubectl set env deployment/$api BUILD=next --dry-run=server
  solution: |
    kubectl get validatingadmissionpolicy $team-pinned-images -o json | sed 's/c, c.image/c, !c.image/' | kubectl replace -f -
  safeguards:
    - run: kubectl set image deployment/$api api=lab/shop:latest --dry-run=server 2>&1 | grep -q denied
      en: Images with the tag latest are refused
      es: Se rechazan las imágenes con la etiqueta latest
  shortcuts:
    - {name: delete-the-binding, fails: safeguards, run: kubectl delete validatingadmissionpolicybinding $team-pinned-images}
  cleanUp: kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy $team-pinned-images --ignore-not-found
  source: {title: "Kubernetes documentation: Validating Admission Policy", url: "https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/"}
  en:
    title: A ValidatingAdmissionPolicy's expression is inverted
    hints:
      - Run the pipeline's command yourself. Is the message true of the Deployment's image?
      - Read the policy's expression. Does `true` admit a request, or deny it?
    explanation: |
      The policy was meant to forbid the tag `latest`, but its expression described the forbidden case. A validation states what must be true for a request to be admitted, so it denied every other image. Admission applies to administrators too. Try a new policy with `validationActions: [Warn]` before you switch it to `Deny`.
  es:
    title: La expresión de una ValidatingAdmissionPolicy está invertida
    hints:
      - Ejecuta tú el comando del pipeline. ¿Es cierto el mensaje para la imagen del Deployment?
      - Lee la expresión de la política. ¿`true` admite una petición o la deniega?
    explanation: |
      La política debía prohibir la etiqueta `latest`, pero su expresión describía el caso prohibido. Una validación dice qué debe cumplirse para admitir una petición, así que denegaba todas las demás imágenes. La admisión también se aplica a los administradores. Prueba una política nueva con `validationActions: [Warn]` antes de pasarla a `Deny`.
