apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: static-pod-path}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    wrongManifests: [manifest, static-pods, kubelet.d]
  setUp: save_node_files "$controlPlanes"
  break: |
    on_control_planes "sed -i 's|^staticPodPath: .*|staticPodPath: /etc/kubernetes/$wrongManifests|' /var/lib/kubelet/config.yaml; systemctl restart kubelet"
    wait_until_stopped kube-apiserver
  detect: |
    on_any "$controlPlanes" "grep -qx 'staticPodPath: /etc/kubernetes/$wrongManifests' /var/lib/kubelet/config.yaml && test ! -e /etc/kubernetes/$wrongManifests/etcd.yaml"
  claims:
    - says: "`crictl ps` shows none of the control plane's components"
      run: has_no_container 'etcd|kube-apiserver|kube-scheduler|kube-controller-manager'
    - says: the kubelet runs
      run: node_shows $controlPlane '^active' 'systemctl is-active kubelet'
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "
        sed -i 's|^staticPodPath: .*|staticPodPath: /etc/kubernetes/manifests|' /var/lib/kubelet/config.yaml
        systemctl restart kubelet"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: |
        control_plane_runs && on_control_planes "grep -qE '^staticPodPath: .?/etc/kubernetes/manifests/?.?\$' /var/lib/kubelet/config.yaml"
      en: On every control plane node, the components run from `/etc/kubernetes/manifests`
      es: En cada nodo del plano de control, los componentes se ejecutan desde `/etc/kubernetes/manifests`
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: on_control_planes 'systemctl restart kubelet'
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: Create static Pods"
    url: https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/
  en:
    title: The kubelet looks for static pods in the wrong directory
    hints:
      - "`crictl ps` shows none of the control plane's components. What do they all have in common?"
      - The manifests are fine and the kubelet runs. How does it know where they are? See `/var/lib/kubelet/config.yaml`.
    explanation: |
      `staticPodPath` in the kubelet's configuration was `/etc/kubernetes/{{wrongManifests}}`. The kubelet found no manifests there, so it stopped etcd, the API server, the scheduler and the controller manager. When all four vanish at once, suspect the kubelet rather than their manifests. It only reads its configuration file when it starts.
  es:
    title: El kubelet busca los pods estáticos en un directorio equivocado
    hints:
      - "`crictl ps` no muestra ningún componente del plano de control. ¿Qué tienen todos en común?"
      - Los manifiestos están bien y el kubelet se ejecuta. ¿Cómo sabe dónde están? Mira `/var/lib/kubelet/config.yaml`.
    explanation: |
      `staticPodPath` en la configuración del kubelet era `/etc/kubernetes/{{wrongManifests}}`. El kubelet no encontró allí ningún manifiesto, así que detuvo etcd, el servidor de la API, el planificador y el controller manager. Si los cuatro desaparecen a la vez, sospecha del kubelet antes que de sus manifiestos. Solo lee su archivo de configuración al arrancar.
