apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: api, port: 8080, path: /spaces}
