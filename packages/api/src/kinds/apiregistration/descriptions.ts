export default `
APIService: Registers the server for an API group version.
APIServiceSpec: The group version and its backend.
  service: Backend Service; unset if served locally.
  group: The group.
  version: The version.
  insecureSkipTLSVerify: Skip TLS certificate verification.
  groupPriorityMinimum: Priority of the group; higher is preferred.
  versionPriority: Priority of the version in its group; higher is preferred.
APIServiceStatus: Availability of the backend.
APIServiceCondition: An APIService condition: Available.
`;
