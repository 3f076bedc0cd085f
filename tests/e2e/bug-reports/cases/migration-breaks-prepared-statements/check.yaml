apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: gateway, port: 8080, path: /models}
