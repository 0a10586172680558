/** Encryption of Secrets at rest, in the formats of Kubernetes and K3s. */
@NullMarked
package io.kvorum.secretsencryption;

import org.jspecify.annotations.NullMarked;
