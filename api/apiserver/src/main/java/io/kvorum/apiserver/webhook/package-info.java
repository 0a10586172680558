/** The HTTPS client for admission and conversion webhooks. */
@NullMarked
package io.kvorum.apiserver.webhook;

import org.jspecify.annotations.NullMarked;
