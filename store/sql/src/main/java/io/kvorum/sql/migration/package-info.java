/** Opens databases in earlier data formats. */
@NullMarked
package io.kvorum.sql.migration;

import org.jspecify.annotations.NullMarked;
