/** The first request stage: request parsing, timeouts, metrics and Status responses. */
@NullMarked
package io.kvorum.apiserver.http;

import org.jspecify.annotations.NullMarked;
