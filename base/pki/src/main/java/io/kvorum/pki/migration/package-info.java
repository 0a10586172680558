/** Opens keys in earlier data formats. */
@NullMarked
package io.kvorum.pki.migration;

import org.jspecify.annotations.NullMarked;
