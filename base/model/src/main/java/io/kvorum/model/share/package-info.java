/** Division of a server's resources among its clients. */
@NullMarked
package io.kvorum.model.share;

import org.jspecify.annotations.NullMarked;
