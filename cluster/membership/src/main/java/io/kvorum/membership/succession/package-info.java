/** Tells a server that its cluster has been superseded, or has removed it. */
@NullMarked
package io.kvorum.membership.succession;

import org.jspecify.annotations.NullMarked;
