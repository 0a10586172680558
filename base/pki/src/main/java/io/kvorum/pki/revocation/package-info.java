/** Decides which certificates and tokens belong to a revoked node. */
@NullMarked
package io.kvorum.pki.revocation;

import org.jspecify.annotations.NullMarked;
