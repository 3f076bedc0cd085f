apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: rollout-paused}
spec:
  level: 1
  symptom: rollout-stuck
  touches: [api]
  break: |
    kubectl rollout pause deployment/$api
    kubectl set image deployment/$api api=lab/shop:v2
  detect: test "$(field deployment/$api '{.spec.paused}')" = true
  claims:
    - says: creates no ReplicaSet for them
      run: has_replica_sets 1
    - says: Read the conditions
      run: shows 'Progressing +Unknown +DeploymentPaused' kubectl describe deployment $api
  solution: kubectl rollout resume deployment/$api
  shortcuts:
    - {name: delete-pods, fails: symptoms, run: replace_pods $api}
  source: {title: "CKA curriculum: Understand application deployments and how to perform rolling update and rollbacks", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Deployment is paused
    hints:
      - The Deployment has the new image. Is there a ReplicaSet for it?
      - Read the conditions in `kubectl describe deployment {{api}}`.
    explanation: |
      Someone ran `kubectl rollout pause` and never resumed. A paused Deployment accepts changes to its template, but creates no ReplicaSet for them, and its progress deadline doesn't run. Deleting pods doesn't help, because the old ReplicaSet replaces them from the old template.
  es:
    title: Un Deployment está en pausa
    hints:
      - El Deployment tiene la imagen nueva. ¿Hay un ReplicaSet para ella?
      - Lee las condiciones en `kubectl describe deployment {{api}}`.
    explanation: |
      Alguien ejecutó `kubectl rollout pause` y nunca lo reanudó. Un Deployment en pausa acepta cambios en su plantilla, pero no crea un ReplicaSet para ellos, y su plazo de progreso no corre. Eliminar los pods no sirve, porque el ReplicaSet antiguo los repone con la plantilla antigua.
