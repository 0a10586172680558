/** How servers and agents join a cluster, and who its members are. */
@NullMarked
package io.kvorum.membership;

import org.jspecify.annotations.NullMarked;
