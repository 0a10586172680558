/** Calls of webhooks: programs that the cluster's users run, and that this server asks over HTTPS. */
@NullMarked
package io.kvorum.apiserver.webhook;

import org.jspecify.annotations.NullMarked;
