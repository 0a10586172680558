/** Integration with the host: logging, systemd, the clock, addresses and ports. */
@NullMarked
package io.kvorum.server.host;

import org.jspecify.annotations.NullMarked;
