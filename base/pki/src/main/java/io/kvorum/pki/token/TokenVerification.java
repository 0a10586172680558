package io.kvorum.pki.token;

/** The result of verifying a bearer token. */
public sealed interface TokenVerification {
    /** The token is signed by this cluster, has a requested audience and is within its validity period. */
    record Valid(TokenClaims claims) implements TokenVerification {}

    /** The token is from this issuer but is invalid. The reason is for logs and TokenReview. */
    record Invalid(String reason) implements TokenVerification {}

    /** The token is not from this issuer; another authenticator may accept it. */
    record Foreign() implements TokenVerification {}
}
