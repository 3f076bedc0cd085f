apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: web, port: 8080, path: /dashboard, login: {path: /login, body: "user=a"}}
