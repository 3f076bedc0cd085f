# `npm run gen` generates packages/rpc/src/gen from proto/ with ts-proto.
version: v2
clean: true
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: packages/rpc/src/gen
    strategy: all
    opt:
      - outputServices=grpc-js
      - outputClientImpl=false
      - env=node
      - oneof=unions-value
      - useJsTypeOverride=true
      - outputJsonMethods=false
      - importSuffix=.ts
      - enumsAsLiterals=true
      - useExactTypes=false
      - unrecognizedEnum=false
      - comments=false
      - annotateFilesWithVersion=false
