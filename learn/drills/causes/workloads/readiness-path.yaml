apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: readiness-path}
spec:
  level: 1
  symptom: checkout-fails
  touches: [api]
  values:
    probePath: [/health, /ready, /status]
  break: |
    redeploy $api '{"containers":[{"name":"api","readinessProbe":{"httpGet":{"path":"'$probePath'"}}}]}'
  detect: test "$(pod_field deployment/$api 'containers[0].readinessProbe.httpGet.path')" = $probePath
  claims:
    - says: The pods of `{{api}}` are running
      run: has_status $api ' 0/1 +Running'
    - says: The pod's events show what the probe gets
      run: |
        has_event Pod Unhealthy 'Readiness probe failed: HTTP probe failed with statuscode: 404'
    - says: its log says where the health check is
      run: |
        app_logs $api 'health check: /healthz'
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/readinessProbe/httpGet/path","value":"/healthz"}]'
  shortcuts:
    - name: remove-the-probe
      fails: safeguards
      run: |
        patch_pods deployment/$api '{"containers":[{"name":"api","readinessProbe":null}]}'
  source: {title: "CKA curriculum: Understand the primitives used to create robust, self-healing, application deployments", url: "https://github.com/cncf/curriculum"}
  en:
    title: A readiness probe requests a path that doesn't exist
    hints:
      - The pods of `{{api}}` are running. Are they ready?
      - The pod's events show what the probe gets, and its log says where the health check is.
    explanation: |
      The readiness probe requested `{{probePath}}` and got 404; the health check is at `/healthz`. A pod that isn't ready keeps running, but gets no traffic from Services, so `{{api}}` had no ready endpoints. Without the probe, pods would get requests before they can serve them.
  es:
    title: Una sonda de readiness pide una ruta que no existe
    hints:
      - Los pods de `{{api}}` se están ejecutando. ¿Están listos?
      - Los eventos del pod muestran qué recibe la sonda, y su log dice dónde está la comprobación de salud.
    explanation: |
      La sonda de readiness pedía `{{probePath}}` y recibía 404; la comprobación de salud está en `/healthz`. Un pod que no está listo sigue ejecutándose, pero no recibe tráfico de los Services, así que `{{api}}` no tenía endpoints listos. Sin la sonda, los pods recibirían peticiones antes de poder atenderlas.
