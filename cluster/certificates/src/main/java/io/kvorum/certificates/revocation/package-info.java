/** Revokes the credentials of a node: {@code k3s node revoke} and its enforcement on every server. */
@NullMarked
package io.kvorum.certificates.revocation;

import org.jspecify.annotations.NullMarked;
