apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: endpointslice-controller-disabled}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [control-plane, pod-creation]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-controller-manager 's/--controllers=.*/&,-endpointslice-controller/'
    replace_pods $api
  detect: in_manifest kube-controller-manager ,-endpointslice-controller
  claims:
    - says: the EndpointSlice kept the old addresses
      run: pods_are_ready -l app=$api && lacks "$(pod_ip $api)(,| )" kubectl get endpointslices -l kubernetes.io/service-name=$api
    - says: "`kubectl get endpoints` looked right"
      run: pods_are_ready -l app=$api && shows "$(pod_ip $api):" kubectl get endpoints $api
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's/,-endpointslice-controller//' /etc/kubernetes/manifests/kube-controller-manager.yaml"
    done
  safeguards:
    - run: control_plane_runs && ! in_manifest kube-controller-manager ,-endpointslice-controller
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: delete-pods
      fails: symptoms
      run: replace_pods $api
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The EndpointSlice controller is disabled in the controller manager
    hints:
      - The pods of {{api}} are ready. Compare their IP addresses with `kubectl get endpointslices`.
      - The EndpointSlice is out of date, although the selector is right. Read the flags of the component that maintains it.
    explanation: |
      `--controllers` ended with `-endpointslice-controller`. Nothing happened until the pods of {{api}} were replaced: the EndpointSlice kept the old addresses, and kube-proxy kept sending connections there. `kubectl get endpoints` looked right, because another controller maintains that older API, which kube-proxy doesn't read.
  es:
    title: El controlador de EndpointSlices está desactivado en el controller manager
    hints:
      - Los pods de {{api}} están listos. Compara sus direcciones IP con `kubectl get endpointslices`.
      - El EndpointSlice está desactualizado, aunque el selector es correcto. Lee las opciones del componente que lo mantiene.
    explanation: |
      `--controllers` terminaba en `-endpointslice-controller`. No pasó nada hasta que se sustituyeron los pods de {{api}}: el EndpointSlice conservó las direcciones antiguas, y kube-proxy siguió enviando allí las conexiones. `kubectl get endpoints` parecía correcto, porque esa API más antigua la mantiene otro controlador, y kube-proxy no la lee.
