export default `
TokenReview: Authenticates a bearer token.
TokenReviewSpec: The token.
  token: The token.
  audiences: Accepted audiences. Default: the API server.
TokenReviewStatus: The result.
  authenticated: Whether the token is valid.
  user: The authenticated user.
  audiences: Requested audiences that the token is valid for.
TokenRequest: Requests a service account token.
TokenRequestSpec: Token parameters.
  audiences: Intended audiences.
  boundObjectRef: The token is valid only while this object exists.
TokenRequestStatus: The token.
  token: The token.
  expirationTimestamp: When it expires.
BoundObjectReference: Object that a token is bound to.
SelfSubjectReview: Returns the caller's identity.
SelfSubjectReviewStatus: The result.
  userInfo: The caller's identity.
UserInfo: A user.
  uid: Unique ID of the user.
`;
