/** Tokens that somebody outside the cluster answers for: issuers of JSON web tokens (OpenID Connect), and webhooks. */
@NullMarked
package io.kvorum.apiserver.authn.external;

import org.jspecify.annotations.NullMarked;
