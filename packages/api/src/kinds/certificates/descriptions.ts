export default `
CertificateSigningRequest: Requests a certificate from a signer.
CertificateSigningRequestSpec: The request. Immutable.
  request: PEM PKCS#10 request, base64-encoded.
  signerName: The requested signer.
  expirationSeconds: Requested validity in seconds; at least 600.
  usages: Requested key usages.
  username: Requester's name. Set by the server.
  uid: Requester's UID. Set by the server.
  groups: Requester's groups. Set by the server.
  extra: Requester's extra attributes. Set by the server.
CertificateSigningRequestStatus: Approval state and issued certificate.
  certificate: PEM certificate chain, base64-encoded.
CertificateSigningRequestCondition: Approved, Denied or Failed.
`;
