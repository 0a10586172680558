/** Opens the datastores of earlier data formats. */
@NullMarked
package io.kvorum.datastore.migration;

import org.jspecify.annotations.NullMarked;
