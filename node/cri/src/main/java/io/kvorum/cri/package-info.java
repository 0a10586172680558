/** Client of the Container Runtime Interface (CRI) over a Unix socket. */
@NullMarked
package io.kvorum.cri;

import org.jspecify.annotations.NullMarked;
