apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: mount-path}
spec:
  level: 2
  symptom: orders-missing
  touches: [db]
  values:
    mountPath: [/var/lib/data, /data, /var/db]
  break: |
    kubectl patch statefulset $db --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/mountPath","value":"'$mountPath'"}]'
  detect: test "$(pod_field statefulset/$db 'containers[0].volumeMounts[0].mountPath')" = $mountPath
  claims:
    - says: Which file does the database read, according to its log?
      run: app_logs $db 'loaded 0 orders from /var/lib/db/orders'
    - says: The orders were on the volume all along
      run: shows $order kubectl exec $db-0 -- cat $mountPath/orders
  solution: |
    kubectl patch statefulset $db --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/mountPath","value":"/var/lib/db"}]'
  shortcuts:
    - name: copy-the-file
      fails: restart
      run: until kubectl exec $db-0 -- cp $mountPath/orders /var/lib/db/orders; do sleep 1; done
  source: {title: "CKA curriculum: Manage persistent volumes and persistent volume claims", url: "https://github.com/cncf/curriculum"}
  en:
    title: A volume is mounted at another path than the application uses
    hints:
      - The claim is still bound. Which file does the database read, according to its log?
      - Compare that path with the mounts in `kubectl describe pod {{db}}-0`.
    explanation: |
      The volume was mounted at `{{mountPath}}`, but the database keeps its data in `/var/lib/db`. It started without an error, on an empty directory in the container's own file system, which is lost at every restart. The orders were on the volume all along.
  es:
    title: Un volumen está montado en una ruta distinta de la que usa la aplicación
    hints:
      - El claim sigue vinculado. ¿Qué archivo lee la base de datos, según su log?
      - Compara esa ruta con los montajes de `kubectl describe pod {{db}}-0`.
    explanation: |
      El volumen estaba montado en `{{mountPath}}`, pero la base de datos guarda sus datos en `/var/lib/db`. Arrancó sin errores, con un directorio vacío del sistema de archivos del propio contenedor, que se pierde en cada reinicio. Los pedidos estuvieron siempre en el volumen.
