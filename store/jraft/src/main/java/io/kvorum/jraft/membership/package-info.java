/** Membership changes and the discovery of member addresses. */
@NullMarked
package io.kvorum.jraft.membership;

import org.jspecify.annotations.NullMarked;
