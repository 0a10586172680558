/** External token authentication: OpenID Connect and webhooks. */
@NullMarked
package io.kvorum.apiserver.authn.external;

import org.jspecify.annotations.NullMarked;
