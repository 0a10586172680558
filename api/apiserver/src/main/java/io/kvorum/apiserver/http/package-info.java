/** The first request stage: request parsing, timeouts and Status responses. */
@NullMarked
package io.kvorum.apiserver.http;

import org.jspecify.annotations.NullMarked;
