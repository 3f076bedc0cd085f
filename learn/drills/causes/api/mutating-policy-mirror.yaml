apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: mutating-policy-mirror}
spec:
  level: 3
  layer: cluster
  symptom: replicas-missing
  touches: [api, db, pod-creation, admission]
  break: |
    kubectl create -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicy
    metadata:
      name: $team-defaults
      annotations: {kubernetes.io/description: "Trial of a registry mirror. The trial ends this month."}
    spec:
      reinvocationPolicy: Never
      matchConstraints:
        resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      mutations:
      - patchType: JSONPatch
        jsonPatch:
          expression: "[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'mirror.invalid/' + object.spec.containers[0].image}]"
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicyBinding
    metadata: {name: $team-defaults}
    spec:
      policyName: $team-defaults
      matchResources: {namespaceSelector: {matchLabels: {team: $team}}}
    EOF
    until kubectl run test --image=lab/shop:v1 --dry-run=server -o yaml | grep -q mirror; do sleep 0.2; done
    kubectl delete pod $(api_pod) --wait=false
  detect: kubectl get mutatingadmissionpolicybinding,mutatingadmissionpolicy $team-defaults
  claims:
    - says: the image of the failing pod
      run: has_status $api 'ErrImagePull|ImagePullBackOff' && shows mirror.invalid/lab/shop kubectl get pods -l app=$api -o yaml
    - says: the Deployment looked right
      run: lacks mirror pod_field deployment/$api 'containers[0].image'
    - says: kubectl api-resources --api-group=admissionregistration.k8s.io
      run: shows MutatingAdmissionPolicy kubectl api-resources --api-group=admissionregistration.k8s.io
  solution: |
    kubectl delete mutatingadmissionpolicybinding,mutatingadmissionpolicy $team-defaults
    sleep 2
    kubectl rollout restart deployment/$api
  shortcuts:
    - name: correct-the-pod
      fails: restart
      run: |
        until kubectl get pods -l app=$api -o yaml | grep -q mirror; do sleep 1; done
        kubectl set image pods -l app=$api api=lab/shop:v1
  cleanUp: kubectl delete mutatingadmissionpolicybinding,mutatingadmissionpolicy $team-defaults --ignore-not-found
  source: {title: "Kubernetes documentation: Mutating Admission Policy", url: "https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy/"}
  en:
    title: A MutatingAdmissionPolicy rewrites the images of new pods
    hints:
      - Compare the image of the failing pod with the one in its Deployment.
      - What can change a pod between the ReplicaSet and etcd? See `kubectl api-resources --api-group=admissionregistration.k8s.io`.
    explanation: |
      A MutatingAdmissionPolicy prefixed the image of each new pod with a registry mirror that no longer exists. Mutating admission changes an object before it is stored, so the Deployment looked right and its pods didn't. When a pod differs from its template, look for mutating policies and webhooks. Pods that were already changed have to be replaced.
  es:
    title: Una MutatingAdmissionPolicy reescribe las imágenes de los pods nuevos
    hints:
      - Compara la imagen del pod que falla con la de su Deployment.
      - ¿Qué puede cambiar un pod entre el ReplicaSet y etcd? Consulta `kubectl api-resources --api-group=admissionregistration.k8s.io`.
    explanation: |
      Una MutatingAdmissionPolicy anteponía a la imagen de cada pod nuevo un espejo del registro que ya no existe. La admisión mutante cambia un objeto antes de guardarlo, así que el Deployment parecía correcto y sus pods no. Cuando un pod difiere de su plantilla, busca políticas y webhooks mutantes. Los pods ya modificados deben reemplazarse.
