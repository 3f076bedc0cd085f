apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: min-ready-seconds}
spec:
  level: 2
  symptom: rollout-stuck
  touches: [api, budget]
  break: |
    kubectl patch deployment $api -p '{"spec":{"minReadySeconds":30000,"progressDeadlineSeconds":600000}}'
    release
  detect: test "$(field deployment/$api '{.spec.minReadySeconds}')" = 30000
  claims:
    - says: Compare the READY and AVAILABLE columns
      run: shows "^$api +3/2 +1 +[02] " kubectl get deployments
    - says: Read the top of `kubectl describe deployment {{api}}`
      run: |
        shows '^MinReadySeconds: +30000' kubectl describe deployment $api
  solution: |
    kubectl patch deployment $api -p '{"spec":{"minReadySeconds":3,"progressDeadlineSeconds":600}}'
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$api}
  source: {title: "CKA curriculum: Understand application deployments and how to perform rolling update and rollbacks", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Deployment's minReadySeconds is hours long
    hints:
      - All pods are ready. Compare the READY and AVAILABLE columns of `kubectl get deployments`.
      - When does a ready pod count as available? Read the top of `kubectl describe deployment {{api}}`.
    explanation: |
      `minReadySeconds` was 30000, as if it were in milliseconds. A pod counts as available only after it has been ready for that long, here more than eight hours, and a rolling update waits for available pods before it removes old ones.
  es:
    title: El minReadySeconds de un Deployment dura horas
    hints:
      - Todos los pods están listos. Compara las columnas READY y AVAILABLE de `kubectl get deployments`.
      - ¿Cuándo cuenta como disponible un pod listo? Lee el principio de `kubectl describe deployment {{api}}`.
    explanation: |
      `minReadySeconds` valía 30000, como si fueran milisegundos. Un pod solo cuenta como disponible cuando lleva ese tiempo listo, aquí más de ocho horas, y una actualización progresiva espera a que haya pods disponibles antes de retirar los antiguos.
