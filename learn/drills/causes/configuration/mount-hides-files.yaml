apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: mount-hides-files}
spec:
  level: 2
  symptom: site-down
  touches: [web]
  break: |
    kubectl create configmap robots --from-literal="robots.txt=User-agent: *"
    redeploy $web '{"volumes":[{"name":"robots","configMap":{"name":"robots"}}],
      "containers":[{"name":"web","volumeMounts":[{"name":"robots","mountPath":"/srv"}]}]}'
  detect: test "$(pod_field deployment/$web 'containers[0].volumeMounts[*].mountPath')" = /srv
  claims:
    - says: Why is it a 404 here?
      run: |
        has_event Pod Unhealthy 'probe failed: HTTP probe failed with statuscode: 404'
    - says: the site's own files were gone
      run: lacks healthz kubectl exec deployment/$web -- ls /srv && shows healthz kubectl exec $db-0 -- ls /srv
  solution: |
    kubectl patch deployment $web --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0",
      "value":{"name":"robots","mountPath":"/srv/robots.txt","subPath":"robots.txt"}}]'
  shortcuts:
    - name: remove-the-probes
      fails: symptoms
      run: |
        patch_pods deployment/$web '{"containers":[{"name":"web","readinessProbe":null,"livenessProbe":null}]}'
  source: {title: "CKA curriculum: Use ConfigMaps and Secrets to configure applications", url: "https://github.com/cncf/curriculum"}
  en:
    title: A volume is mounted over a directory of the image, and hides its files
    hints:
      - The probe's path is the same as in the other components, which use the same image. Why is it a 404 here?
      - Compare `ls /srv` in `{{web}}` and in `{{db}}-0`.
    explanation: |
      To add `robots.txt`, someone mounted a ConfigMap at `/srv`. A mount doesn't merge with the directory below it, but hides it, so the site's own files were gone. To add a single file, mount it with `subPath`. Such a file isn't updated when the ConfigMap changes.
  es:
    title: Un volumen está montado sobre un directorio de la imagen y oculta sus archivos
    hints:
      - La ruta de la sonda es la misma que en los demás componentes, que usan la misma imagen. ¿Por qué aquí da 404?
      - Compara `ls /srv` en `{{web}}` y en `{{db}}-0`.
    explanation: |
      Para añadir `robots.txt`, alguien montó un ConfigMap en `/srv`. Un montaje no se mezcla con el directorio que hay debajo, sino que lo oculta, así que los archivos del sitio desaparecieron. Para añadir un solo archivo, móntalo con `subPath`. Un archivo así no se actualiza cuando cambia el ConfigMap.
