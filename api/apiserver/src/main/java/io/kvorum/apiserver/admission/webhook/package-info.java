/** Mutating and validating admission webhooks. */
@NullMarked
package io.kvorum.apiserver.admission.webhook;

import org.jspecify.annotations.NullMarked;
