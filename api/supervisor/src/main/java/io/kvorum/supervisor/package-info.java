/** The K3s supervisor API: node joins, tokens, certificates and bootstrap data. */
@NullMarked
package io.kvorum.supervisor;

import org.jspecify.annotations.NullMarked;
