apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-manifest-syntax}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    misalignedKey: [imagePullPolicy, priorityClassName]
  setUp: save_node_files "$controlPlanes"
  break: |
    on_control_planes "sed -i 's/^ *$misalignedKey:/ &/' /etc/kubernetes/manifests/kube-apiserver.yaml; systemctl restart kubelet"
    wait_until_stopped kube-apiserver
  detect: in_manifest kube-apiserver "^ (  )+$misalignedKey:"
  claims:
    - says: "`crictl ps` shows no API server"
      run: has_no_container kube-apiserver
    - says: names a file and a line
      run: |
        kubelet_logs $controlPlane "Could not process manifest file.*kube-apiserver.yaml: couldn't parse as pod.*line [0-9]+"
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/$misalignedKey:/s/^ //' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: on_control_planes 'systemctl restart kubelet'
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The API server's manifest isn't valid YAML
    hints:
      - "`crictl ps` shows no API server, not even one that keeps crashing. Which component should create it, and what does that one log?"
      - "`journalctl -u kubelet | grep -i manifest` names a file and a line. Look at the indentation around it."
    explanation: |
      The line with `{{misalignedKey}}` was indented by one space too many, so the kubelet couldn't parse the manifest and ran no pod for it. Without a container there is no container log: the error is in the kubelet's.
  es:
    title: El manifiesto del servidor de la API no es YAML válido
    hints:
      - "`crictl ps` no muestra ningún servidor de la API, ni siquiera uno que falle una y otra vez. ¿Qué componente debería crearlo, y qué dice su log?"
      - "`journalctl -u kubelet | grep -i manifest` nombra un archivo y una línea. Mira la sangría a su alrededor."
    explanation: |
      La línea de `{{misalignedKey}}` tenía un espacio de sangría de más, así que el kubelet no podía interpretar el manifiesto y no ejecutaba su pod. Sin contenedor no hay log de contenedor: el error está en el del kubelet.
