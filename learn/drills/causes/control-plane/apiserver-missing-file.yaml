apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-missing-file}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    pkiFile:
      - {rightFile: apiserver.key, wrongFile: api-server.key}
      - {rightFile: apiserver.crt, wrongFile: apiserver.pem}
      - {rightFile: sa.key, wrongFile: service-account.key}
  setUp: save_node_files "$controlPlanes"
  break: edit_manifest kube-apiserver "s|pki/$rightFile|pki/$wrongFile|"
  detect: in_manifest kube-apiserver "pki/$wrongFile" && on_any "$controlPlanes" "test ! -s /etc/kubernetes/pki/$wrongFile"
  claims:
    - says: the path in the API server's log
      run: |
        component_logs kube-apiserver "open /etc/kubernetes/pki/$wrongFile: no such file or directory"
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's|pki/$wrongFile|pki/$rightFile|' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: create-empty-file
      fails: symptoms
      run: |
        on_control_planes "touch /etc/kubernetes/pki/$wrongFile"
        restart_static_pod kube-apiserver
    - name: chmod-777-then-fix
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node "chmod 777 /etc/kubernetes/pki/*.key && sed -i 's|pki/$wrongFile|pki/$rightFile|' /etc/kubernetes/manifests/kube-apiserver.yaml"
        done
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: A flag of the API server names a key or certificate file that doesn't exist
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - Compare the path in the API server's log with `ls /etc/kubernetes/pki`.
    explanation: |
      The manifest named `{{wrongFile}}`, but the file in `/etc/kubernetes/pki` is `{{rightFile}}`. The API server reads its keys and certificates when it starts, and exits if one is missing. Running pods keep serving in the meantime, because kubelets and kube-proxy keep their last known state.
  es:
    title: Una opción del servidor de la API nombra un archivo de clave o certificado que no existe
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - Compara la ruta del log del servidor de la API con `ls /etc/kubernetes/pki`.
    explanation: |
      El manifiesto nombraba `{{wrongFile}}`, pero el archivo de `/etc/kubernetes/pki` es `{{rightFile}}`. El servidor de la API lee sus claves y certificados al arrancar, y termina si falta alguno. Mientras tanto, los pods en ejecución siguen atendiendo, porque los kubelets y kube-proxy conservan el último estado que conocen.
