apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: sub-path}
spec:
  level: 2
  symptom: orders-missing
  touches: [db]
  break: |
    patch_pods statefulset/$db '{"containers":[{"name":"db","volumeMounts":[{"mountPath":"/var/lib/db","subPath":"db"}]}]}'
  detect: test -n "$(pod_field statefulset/$db 'containers[0].volumeMounts[0].subPath')"
  claims:
    - says: The container then sees only that subdirectory
      run: app_logs $db 'loaded 0 orders'
    - says: compare its revisions
      run: shows '^2 ' kubectl rollout history statefulset/$db
  solution: |
    kubectl patch statefulset $db --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/volumeMounts/0/subPath"}]'
  shortcuts:
    - name: start-afresh
      fails: symptoms
      run: |
        kubectl delete pvc data-$db-0 --wait=false
        kubectl delete pod $db-0
    - name: retype-the-order
      fails: safeguards
      run: |
        for attempt in $(seq 60); do
          if kubectl exec $db-0 -- sh -c "test -s /var/lib/db/orders || echo $order > /var/lib/db/orders"; then break; fi
          sleep 1
        done
  source: {title: "CKA curriculum: Manage persistent volumes and persistent volume claims", url: "https://github.com/cncf/curriculum"}
  en:
    title: A subPath mounts an empty subdirectory of the data volume
    hints:
      - The claim is the same as before, and it is mounted at the right path. Does the container see all of it?
      - Read the `volumeMounts` of `{{db}}` in YAML, or compare its revisions with `kubectl rollout history`.
    explanation: |
      Someone added `subPath: db` to the mount. The container then sees only that subdirectory of the volume, and the kubelet creates it if it is missing. The orders were one level above, at the volume's root. Existing data has to be moved before a `subPath` is introduced.
  es:
    title: Un subPath monta un subdirectorio vacío del volumen de datos
    hints:
      - El claim es el mismo de antes y está montado en la ruta correcta. ¿Lo ve entero el contenedor?
      - Lee los `volumeMounts` de `{{db}}` en YAML, o compara sus revisiones con `kubectl rollout history`.
    explanation: |
      Alguien añadió `subPath: db` al montaje. El contenedor solo ve entonces ese subdirectorio del volumen, y el kubelet lo crea si no existe. Los pedidos estaban un nivel más arriba, en la raíz del volumen. Los datos existentes deben moverse antes de introducir un `subPath`.
