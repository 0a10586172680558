/** WebSockets (RFC 6455) on upgraded connections. */
@NullMarked
package io.kvorum.http.websocket;

import org.jspecify.annotations.NullMarked;
