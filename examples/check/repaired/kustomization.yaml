resources: [web.yaml, api.yaml]
configMapGenerator:
  - name: server
    files: [server.js]
