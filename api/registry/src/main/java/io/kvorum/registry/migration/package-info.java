/** Opens objects in earlier data formats. */
@NullMarked
package io.kvorum.registry.migration;

import org.jspecify.annotations.NullMarked;
